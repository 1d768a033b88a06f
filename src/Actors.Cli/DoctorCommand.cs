using System.CommandLine;
using System.Text.Json.Nodes;
using Actors.Cli.Api;
using Actors.Cli.Output;

namespace Actors.Cli;

/// <summary><c>actors doctor</c>: shows the findings of the server, and checks what the server cannot know.</summary>
internal static class DoctorCommand
{
    private const string Columns = "result finding advice";
    private const string Problem = "problem";
    private static readonly TimeSpan ClockMax = TimeSpan.FromSeconds(5);

    internal static Command Create(GlobalOptions global)
    {
        var doctor = new Command("doctor", "Checks the server, and says what needs attention and what to do.");
        doctor.SetAction(async (parsed, cancellationToken) =>
        {
            var rows = await ExamineAsync(global.Client(parsed), cancellationToken).ConfigureAwait(false);
            new Printer(global.Json(parsed)).WriteRows(rows, Columns);
            return rows.Exists(row => $"{row["result"]}" == Problem) ? ExitCodes.Failed : ExitCodes.Done;
        });
        return doctor;
    }

    private static async Task<List<JsonNode>> ExamineAsync(ApiClient api, CancellationToken cancellationToken)
    {
        try
        {
            var answer = await api.SendAsync(Findings.Request, cancellationToken).ConfigureAwait(false);
            var findings = Findings.Of(answer.With("items"));
            List<JsonNode> rows = [Row("ok", $"The server at {api.Address} answers.", advice: null)];

            var clock = (TimeProvider.System.GetUtcNow() - answer.Date)?.Duration();
            if (clock > ClockMax)
            {
                var text = $"This machine's clock and the server's differ by {clock.Value.TotalSeconds:0} seconds.";
                rows.Add(Row(Problem, text, "Synchronize them. Locks stay safe, but times are shown wrong."));
            }

            return [.. rows, .. findings.Select(RowOf)];
        }
        catch (ApiException fault)
        {
            return [Row(Problem, fault.Message, advice: null)];
        }
    }

    private static JsonObject RowOf(JsonNode finding)
    {
        var row = Row($"{finding["severity"]}", Findings.TextOf(finding), $"{finding["advice"]}");
        row["code"] = $"{finding["code"]}";
        return row;
    }

    private static JsonObject Row(string result, string finding, string? advice)
        => new() { ["result"] = result, ["finding"] = finding, ["advice"] = advice };
}
