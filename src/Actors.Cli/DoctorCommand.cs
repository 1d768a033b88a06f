using System.CommandLine;
using System.Text.Json.Nodes;
using Actors.Cli.Api;
using Actors.Cli.Nouns;
using Actors.Cli.Output;
using Actors.Cli.Store;

namespace Actors.Cli;

/// <summary><c>actors doctor</c>: finds what is wrong, and says what to do about it.</summary>
internal static class DoctorCommand
{
    private const string Columns = "result finding advice";
    private static readonly TimeSpan ClockMax = TimeSpan.FromSeconds(5);

    internal static Command Create(GlobalOptions global)
    {
        var doctor = new Command("doctor", "Checks the server, and says what needs attention and what to do.");
        doctor.SetAction(async (parsed, cancellationToken) =>
        {
            var findings = new List<JsonNode>();
            var api = global.Client(parsed);
            var mayAskAgain = true;
            try
            {
                var overview = await ExamineAsync(api, Add, cancellationToken).ConfigureAwait(false);
                foreach (var silo in overview["lostSilos"]?.AsArray() ?? [])
                {
                    AddRow(
                        "warning",
                        $"The silo {silo!["address"]} on '{silo["host"]}' was lost at {silo["lostAt"]!.GetValue<DateTimeOffset>():u}.",
                        "It crashed, was killed or stopped responding. See its log, and whether it ran out of memory.");
                }

                if (SagaHealth.FindGuesses(overview) is { } guesses) AddRow("warning", guesses.Text, guesses.Advice);
                foreach (var delay in SagaHealth.FindDelays(overview)) AddRow("warning", delay.Text, delay.Advice);
                foreach (var refusal in SagaHealth.FindRefusedEvents(overview)) AddRow("warning", refusal.Text, refusal.Advice);
                foreach (var name in overview["subscriptionsInLoops"]?.AsArray() ?? [])
                {
                    AddRow(
                        "warning",
                        $"The subscriber of '{name}' continues a probable loop of events and commands.",
                        $"If that is not meant to go on: {Shell.Command("actors subscription pause", $"{name}")}");
                }

                await ExamineOutboxesAsync(api, AddRow, cancellationToken).ConfigureAwait(false);
                foreach (var finding in await ScheduleHealth.ExamineAsync(api, cancellationToken).ConfigureAwait(false))
                {
                    Add(finding.IsGood, finding.Text, finding.Advice);
                }
            }
            catch (ApiException fault)
            {
                Add(false, fault.Message);

                // The overview fails while a database is down, and the store can say which.
                mayAskAgain = fault is { Code: not null, Retryable: true };
            }

            if (mayAskAgain) await ExamineStoreAsync(api, AddRow, cancellationToken).ConfigureAwait(false);

            new Printer(global.Json(parsed)).WriteRows(findings, Columns);
            return findings.Exists(finding => $"{finding["result"]}" == "problem") ? ExitCodes.Failed : ExitCodes.Done;

            void Add(bool good, string finding, string? advice = null) => AddRow(good ? "ok" : "problem", finding, advice);

            void AddRow(string result, string finding, string? advice)
                => findings.Add(new JsonObject { ["result"] = result, ["finding"] = finding, ["advice"] = advice });
        });
        return doctor;
    }

    /// <summary>Returns the overview that it has examined.</summary>
    private static async Task<JsonNode> ExamineAsync(
        ApiClient api, Action<bool, string, string?> add, CancellationToken cancellationToken)
    {
        var answer = await api.SendAsync(new ApiRequest(HttpMethod.Get, "/overview"), cancellationToken).ConfigureAwait(false);
        var overview = answer.With("at");
        add(true, $"The server at {api.Address} answers.", null);

        // The overview is cached, so its time is not the server's clock.
        var clock = (TimeProvider.System.GetUtcNow() - answer.Date)?.Duration();
        if (clock > ClockMax)
        {
            add(
                false,
                $"This machine's clock and the server's differ by {clock.Value.TotalSeconds:0} seconds.",
                "Synchronize them. Locks stay safe, but times are shown wrong.");
        }

        var age = answer.Date - overview["at"]!.GetValue<DateTimeOffset>();
        if (age > ClockMax) add(true, $"The following findings are {age.Value.TotalSeconds:0} seconds old.", null);

        foreach (var (status, count) in overview["silos"]!.AsObject())
        {
            add(status == "active", $"Silos that are {status}: {count}.", status == "active" ? null : "See 'actors cluster list', and the logs of these silos.");
        }

        foreach (var finding in SagaHealth.FindProblems(overview)) add(finding.IsGood, finding.Text, finding.Advice);
        foreach (var role in overview["vacantRoles"]!.AsArray()) add(false, $"Nobody leads the role '{role!["role"]}'.", "Start a candidate for it.");
        foreach (var group in overview["vacantGroups"]!.AsArray())
        {
            add(false, $"{group!["partitions"]} partitions of the group '{group["group"]}' have no owner.", "Start a member for it.");
        }

        // A server of an earlier release names none.
        foreach (var subscription in overview["subscriptionProblems"]?.AsArray() ?? [])
        {
            var (finding, advice) = Explain(subscription!);
            add(false, $"The subscription '{subscription!["name"]}' {finding}. {subscription["detail"]}".TrimEnd(), advice);
        }

        foreach (var timer in overview["timerProblems"]?.AsArray() ?? [])
        {
            add(
                false,
                $"The timer '{timer!["timer"]}' of the {timer["type"]} '{timer["id"]}' has failed with '{timer["code"]}', and is retried.",
                $"See why: {Shell.Command("actors entity timers", $"{timer["type"]}", $"{timer["id"]}")}");
        }

        foreach (var schedule in overview["scheduleProblems"]?.AsArray() ?? [])
        {
            add(
                false,
                $"The last run of the schedule '{schedule!["name"]}' was not done: '{schedule["code"]}'.",
                $"See why: {Shell.Command("actors schedule runs", $"{schedule["name"]}")}");
        }

        return overview;
    }

    private static async Task ExamineOutboxesAsync(
        ApiClient api, Action<string, string, string?> addRow, CancellationToken cancellationToken)
    {
        try
        {
            var findings = await OutboxHealth.ExamineAsync(api, cancellationToken).ConfigureAwait(false);
            foreach (var finding in findings) addRow("problem", finding.Text, finding.Advice);
        }
        catch (ApiException fault)
        {
            // Silos of the previous release cannot answer, which is no problem during an upgrade.
            addRow("warning", $"The outboxes of applications were not checked. {fault.Message}", null);
        }
    }

    private static async Task ExamineStoreAsync(
        ApiClient api, Action<string, string, string?> addRow, CancellationToken cancellationToken)
    {
        try
        {
            if (await StoreHealth.ReadAsync(api, cancellationToken).ConfigureAwait(false) is not { } store) return;
            foreach (var finding in StoreHealth.Examine(store)) addRow(finding.Result, finding.Text, finding.Advice);
            foreach (var finding in ProductionChecks.Examine(store)) addRow(finding.Result, finding.Text, finding.Advice);
        }
        catch (ApiException fault)
        {
            addRow("problem", $"The state of the store is unknown. {fault.Message}", null);
        }
    }

    private static (string Finding, string Advice) Explain(JsonNode subscription)
    {
        var status = subscription["status"]!.ToString();
        var deadLetters = subscription["deadLetters"]!.GetValue<int>();
        if (status == "stopped") return ("has stopped", $"To continue at the oldest event that is kept: {Command("seek --to ''")}");
        if (deadLetters > 0) return ($"has dead letters: {deadLetters}", $"Fix the cause, then: {Command("retry")}");

        if (subscription["warning"] is { } warning) return ("selects events that cannot happen", $"{warning}");

        var waiting = $"has undelivered events since {subscription["since"]!.GetValue<DateTimeOffset>():u}";
        return status == "paused"
            ? ($"is paused and {waiting}", $"To continue: {Command("resume")}")
            : (waiting, $"Check its subscriber or destination: {Command("get")}");

        string Command(string verb) => Shell.Command($"actors subscription {verb}", $"{subscription["name"]}");
    }
}
