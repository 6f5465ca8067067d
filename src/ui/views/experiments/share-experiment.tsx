import type { ReactNode } from "react";
import { MAX_LINK_LENGTH } from "../../run/link/write-link.ts";
import { OutlineButton, TextInput } from "../../shared/components/controls.tsx";
import { CopyButton } from "../../shared/components/copy-button.tsx";
import { Dialog } from "../../shared/components/dialog.tsx";
import { QrCode } from "../../shared/components/qr-code.tsx";
import { isFile, linkTo } from "../../shared/navigation/url.ts";
import { toggleProjector, useTheme } from "../../shared/theme/theme-store.ts";

/** The number of bytes that the largest QR code holds (version 40, error correction level L). */
const MAX_QR_LENGTH = 2_953;

/** Offers the link to an experiment, which contains its scenario and options, as text and as a QR code. */
export function ShareExperiment(props: { readonly hash: string; readonly onClose: () => void }): ReactNode {
  const { hash, onClose } = props;
  const link = linkTo(hash);
  const isProjector = useTheme((state) => state.isProjector);
  const project = (): void => {
    toggleProjector();
    onClose();
  };
  const problem = isFile()
    ? "This page is a file on your device, so others cannot open a link to it."
    : link.length > MAX_LINK_LENGTH && "Many programs truncate a link that is this long.";
  return (
    <Dialog title="Share this experiment" className="share-experiment" {...{ onClose }}>
      <p>
        {problem === false
          ? "The link contains the scenario and the selected options, so everyone gets the same result."
          : `${problem} To send the scenario as a file, choose Share in the Run tab.`}
      </p>
      <p className="actions">
        {!isFile() && (
          <>
            <TextInput
              readOnly
              value={link}
              aria-label="Link to this experiment"
              onFocus={(event) => event.currentTarget.select()}
            />
            <CopyButton className="primary" text={link} itemName="the link">
              Copy link
            </CopyButton>
          </>
        )}
        {!isProjector && <OutlineButton onClick={project}>Projector mode</OutlineButton>}
      </p>
      {problem === false &&
        (link.length <= MAX_QR_LENGTH ? (
          <QrCode {...{ link }} label="QR code of the link" />
        ) : (
          <p className="quiet">The link is too long for a QR code.</p>
        ))}
    </Dialog>
  );
}
