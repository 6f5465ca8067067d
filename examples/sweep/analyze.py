"""Summarizes a sweep with pandas and with DuckDB. See examples/README.md for the command that writes the file."""

import sys

import duckdb
import pandas as pd

path = sys.argv[1]

# Each row is one run. Runs that stopped early name a limit in the "exceededLimit" column and would bias the means.
runs = pd.read_csv(path)
complete = runs[runs["exceededLimit"].isna()]
print(complete.groupby("rate [per s]")["latency mean"].agg(["count", "mean", "sem"]))

query = """
    SELECT "rate [per s]" AS rate_per_s, count(*) AS runs, avg("latency mean") AS mean_ms, max("latency p99") AS worst_p99_ms
    FROM read_csv(?)
    WHERE exceededLimit IS NULL
    GROUP BY rate_per_s
    ORDER BY rate_per_s
"""
print(duckdb.execute(query, [path]).df())
