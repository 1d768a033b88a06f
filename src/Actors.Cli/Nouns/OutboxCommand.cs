using System.CommandLine;
using System.Text.Json.Nodes;
using Actors.Cli.Api;
using Actors.Cli.Output;
using Actors.Outboxes;

namespace Actors.Cli.Nouns;

/// <summary><c>actors outbox</c>. Its list has a row for each message, and fails if an outbox does not answer.</summary>
internal static class OutboxCommand
{
    private const string Actions = "POST /outboxes/{OUTBOX}/messages/{ID}/actions";

    /// <summary>Shown only if a message has them.</summary>
    private static readonly string[] SenderColumns = ["tenant", "context"];

    private static readonly Part Why = new(Place.Text, "reason", "Why, for the application's log.");

    private static readonly Noun Noun = new(
        "outbox",
        "Outboxes: messages that applications have saved with their own rows.",
        [new("OUTBOX", "name", "/outboxes"), new("ID", "messages.id", "/outboxes")],
        "outbox id target name attempts error=code detail",
        new("retry", "Tries a failed message again now. If it fails again, it stays in the list.", $"{Actions}/retry", Why),
        new("drop", "Deletes a failed message. It is never delivered, unless an attempt is in progress.", $"{Actions}/drop", Why));

    internal static Command Create(GlobalOptions global)
    {
        var list = new Command("list", "Lists the failed messages, oldest first.");
        list.SetAction((parsed, cancellationToken)
            => ListAsync(global.Client(parsed), new Printer(global.Json(parsed)), cancellationToken));
        var command = new Command(Noun.Name, Noun.Description) { list };
        foreach (var verb in Noun.Verbs) command.Add(VerbCommand.Create(global, Noun, verb));
        return command;
    }

    private static async Task<int> ListAsync(ApiClient api, Printer printer, CancellationToken cancellationToken)
    {
        var reply = await api.SendAsync(new ApiRequest(HttpMethod.Get, "/outboxes"), cancellationToken).ConfigureAwait(false);
        var answer = reply.With("items");
        var outboxes = answer["items"]!.AsArray().OfType<JsonNode>().ToList();
        var rows = outboxes.SelectMany(RowsOf).ToList();
        if (printer.Json) printer.Write(answer);
        else if (rows.Count > 0) printer.WriteRows(rows, ColumnsOf(rows));
        else if (outboxes.Count == 0) Messages.Write("No outbox has reported a failed message.");

        foreach (var outbox in outboxes)
        {
            var (failed, listed) = (outbox["failed"]!.GetValue<long>(), outbox["messages"]!.AsArray().Count);
            if (!IsAnswering(outbox)) Messages.Write(DescribeSilence(outbox));
            else if (failed > listed) Messages.Write($"The outbox '{outbox["name"]}' has {failed} failed messages. {listed} are listed.");

            if (outbox["unreadable"] is not JsonArray { Count: > 0 } places) continue;
            var unreadable = OutboxAdvice.Name([.. places.Select(place => $"{place}")]);
            Messages.Write($"The outbox '{outbox["name"]}' cannot read {unreadable}. {OutboxAdvice.Unreadable}");
        }

        var isComplete = outboxes.TrueForAll(outbox => IsAnswering(outbox) && outbox["unreadable"] is null);
        return isComplete ? ExitCodes.Done : ExitCodes.Unavailable;
    }

    private static bool IsAnswering(JsonNode outbox) => outbox["answering"]!.GetValue<bool>();

    private static string DescribeSilence(JsonNode outbox)
        => $"The outbox '{outbox["name"]}' does not answer. "
            + $"At {outbox["reportedAt"]!.GetValue<DateTimeOffset>():u}, it had failed messages: {outbox["failed"]}. "
            + OutboxAdvice.Silence;

    private static string ColumnsOf(List<JsonNode> rows)
        => string.Join(' ', SenderColumns.Where(column => rows.Exists(row => row[column] is not null)).Prepend(Noun.Columns));

    private static IEnumerable<JsonNode> RowsOf(JsonNode outbox)
    {
        foreach (var message in outbox["messages"]!.AsArray())
        {
            var row = message!.DeepClone();
            row["outbox"] = $"{outbox["name"]}";
            if ($"{row["name"]}".Length == 0) row["name"] = "(start)";
            yield return row;
        }
    }
}
