using System.Text.Json.Nodes;
using Spectre.Console;
using Spectre.Console.Rendering;

namespace Actors.Cli.Output;

/// <summary>Writes answers to standard output: tables for people, or JSON.</summary>
/// <param name="json">Whether it is JSON.</param>
/// <param name="times">How the rows of tables show times.</param>
/// <param name="widths">How wide the columns of a table are at least, if its rows come one by one.</param>
internal sealed class Printer(bool json, Times times = Times.Relative, params int[] widths)
{
    // Lines are wrapped by the terminal, if at all: a name stays in one piece for those who copy it, and for programs.
    private const int Endless = 100_000;
    private const int InlineMax = 110;

    private static readonly Style Bold = new(decoration: Decoration.Bold);

    private readonly List<int> _widths = [];

    /// <summary>Whether the output is JSON.</summary>
    internal bool Json => json;

    /// <summary>Writes one thing with all its members.</summary>
    internal void Write(JsonNode thing)
    {
        if (json)
        {
            Console.WriteLine(thing.ToJsonString(Cell.Block));
            return;
        }

        if (thing is not JsonObject members)
        {
            Console.WriteLine(Cell.Clean(thing.ToString()));
            return;
        }

        var fields = Create(["", ""]).HideHeaders();
        var blocks = new List<(string Title, IRenderable Content)>();
        foreach (var (name, value) in members)
        {
            if (value is null or JsonArray { Count: 0 } or JsonObject { Count: 0 }) continue;
            if (value is JsonArray { } items && items[0] is JsonObject && ColumnsOf(items).Count > 0) blocks.Add((name, TableOf(items)));
            else if (name == "stackTrace") blocks.Add((name, LinesOf($"{value}")));
            else if (value is not JsonObject) AddField(name, Cell.Of([value], Times.Both));
            else if (value.ToJsonString(Cell.Line) is { Length: <= InlineMax } line) AddField(name, Cell.Clean(line));
            else blocks.Add((name, LinesOf(value.ToJsonString(Cell.Block))));
        }

        Render(fields);
        foreach (var (title, content) in blocks)
        {
            Console.WriteLine();
            Render(new Text(Cell.Words(title), Bold));
            Render(content);
        }

        void AddField(string name, string value) => fields.AddRow(new Text(Cell.Words(name), Bold), new Text(value));
    }

    /// <summary>Writes things as the rows of a table. The next call continues the table.</summary>
    internal void WriteRows(IReadOnlyList<JsonNode> items, string columns)
    {
        if (json)
        {
            foreach (var item in items) Console.WriteLine(item.ToJsonString(Cell.Line));
            return;
        }

        var parts = columns.Split(' ').Select(column => column.Split('=')).ToList();
        var rows = items.Select(item => parts.Select(part => Cell.Of(Members.Of(item, part[^1]), times)).ToList()).ToList();
        var first = _widths.Count == 0;
        if (first) _widths.AddRange(parts.Select((part, i) => Math.Max(Cell.Words(part[0]).Length, widths.ElementAtOrDefault(i))));
        for (var i = 0; i < parts.Count; i++) _widths[i] = rows.Select(row => new Segment(row[i]).CellCount()).Append(_widths[i]).Max();
        var table = Create(parts.Select(part => part[0]));
        table.ShowHeaders = first;
        for (var i = 0; i < parts.Count; i++) table.Columns[i].Width = _widths[i];
        foreach (var row in rows) table.AddRow(row.Select(cell => new Text(cell)));
        Render(table);
    }

    private static Text LinesOf(string text)
        => new(string.Join('\n', text.Split(["\r\n", "\n"], StringSplitOptions.None).Select(Cell.Clean)));

    private static List<string> ColumnsOf(JsonArray items)
    {
        var members = items.OfType<JsonObject>().SelectMany(item => item).Where(member => member.Value is not (null or JsonObject { Count: 0 }));
        return [.. members.Select(member => member.Key).Distinct()];
    }

    private static Table TableOf(JsonArray items)
    {
        var names = ColumnsOf(items);
        var table = Create(names);
        foreach (var item in items) table.AddRow(names.Select(name => new Text(Cell.Of(Members.Of(item, name), Times.Relative))));
        return table;
    }

    private static Table Create(IEnumerable<string> headers)
    {
        var table = new Table().NoBorder();
        foreach (var header in headers) table.AddColumn(new TableColumn(new Text(Cell.Words(header).ToUpperInvariant(), Bold)).PadLeft(0).PadRight(2));
        return table;
    }

    private static void Render(IRenderable content)
    {
        using var text = new StringWriter();
        var colors = !Console.IsOutputRedirected && string.IsNullOrEmpty(Environment.GetEnvironmentVariable("NO_COLOR"));
        var console = AnsiConsole.Create(new AnsiConsoleSettings
        {
            Ansi = colors ? AnsiSupport.Yes : AnsiSupport.No,
            Out = new AnsiConsoleOutput(text),
        });
        console.Profile.Width = Endless;
        console.Write(content);
        foreach (var line in text.ToString().TrimEnd('\n').Split('\n')) Console.WriteLine(line.TrimEnd());
    }
}
