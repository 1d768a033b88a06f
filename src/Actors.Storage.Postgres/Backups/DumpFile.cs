using System.Text;
using System.Text.RegularExpressions;
using Actors.Storage.Backups;

namespace Actors.Storage.Postgres.Backups;

/// <summary>
/// A file of pg_dump. pg_restore only turns it into SQL, which runs on our connection: so the rows, their check and our marks are
/// one transaction, and no process goes on writing after this one was killed.
/// </summary>
/// <param name="path">The full path of the file.</param>
/// <param name="pgRestore">The program that reads it.</param>
internal sealed partial class DumpFile(string path, PostgresProgram pgRestore)
{
    private const int ReportEvery = 10_000;

    // Two commands of psql, and a setting that servers before version 17 do not know.
    private static readonly string[] Skipped = ["\\restrict ", "\\unrestrict ", "SET transaction_timeout "];

    /// <summary>Reads the file through. Reports the number of rows so far.</summary>
    internal DatabaseContents Read(Action<long> report)
    {
        Dictionary<string, string> meta = [];
        Dictionary<string, long> counts = [];
        Play(_ => { }, report, (_, table, rows) =>
        {
            if (table == "meta") meta = rows.Select(row => row.Split('\t', 2)).ToDictionary(row => row[0], row => row[^1]);
            else counts[table] = rows.LongCount();
        });
        return DatabaseContents.Of(meta, table => counts.GetValueOrDefault(table));
    }

    /// <summary>Creates the tables except <c>meta</c>, and fills all, in the current transaction. Reports the rows so far.</summary>
    internal void Load(PostgresLink target, Action<long> report) => Play(sql => target.Run(sql), report, (copy, _, rows) => target.Use(() =>
    {
        using var writer = target.Connection.BeginTextImport(copy);
        writer.NewLine = "\n";
        foreach (var row in rows) writer.WriteLine(row);
    }));

    /// <param name="run">Gets the statements between the tables' rows.</param>
    /// <param name="report">Gets the number of rows so far.</param>
    /// <param name="copy">Gets a COPY statement, its table, and its rows, which it must read to their end.</param>
    private void Play(Action<string> run, Action<long> report, Action<string, string, IEnumerable<string>> copy)
    {
        var list = Path.GetTempFileName();
        try
        {
            File.WriteAllLines(list, pgRestore.ReadText("--list", path).Split('\n').Where(StoreObjects.IsRestored));
            Play(list, run, report, copy);
        }
        finally
        {
            File.Delete(list);
        }
    }

    private void Play(string list, Action<string> run, Action<long> report, Action<string, string, IEnumerable<string>> copy)
    {
        long total = 0;
        var statements = new StringBuilder();
        string[] arguments = ["--file=-", $"--use-list={list}", "--no-owner", "--no-privileges", "--no-tablespaces", path];
        pgRestore.Run(arguments, new Dictionary<string, string?>(), output =>
        {
            using var script = new StreamReader(output, Encoding.UTF8, detectEncodingFromByteOrderMarks: false, bufferSize: 64 * 1024);
            while (script.ReadLine() is { } line)
            {
                if (Copy().Match(line) is { Success: true } match)
                {
                    run(statements.ToString());
                    statements.Clear();
                    copy(line, match.Groups["table"].Value, RowsOf(script));
                }
                else if (!Skipped.Any(start => line.StartsWith(start, StringComparison.Ordinal)))
                {
                    statements.Append(line).Append('\n');
                }
            }
        });
        run(statements.ToString());

        IEnumerable<string> RowsOf(StreamReader script)
        {
            while (script.ReadLine() is { } row and not "\\.")
            {
                if (++total % ReportEvery == 0) report(total);
                yield return row;
            }
        }
    }

    [GeneratedRegex(@"^COPY actors\.(?<table>.+?) (\(.*\))? ?FROM stdin;$")]
    private static partial Regex Copy();
}
