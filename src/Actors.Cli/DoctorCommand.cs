using System.CommandLine;
using System.Text.Json.Nodes;
using Actors.Cli.Api;
using Actors.Cli.Nouns;
using Actors.Cli.Output;
using Actors.Cli.Store;
using static Actors.Cli.Store.StoreHealth;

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
            var findings = new List<Finding>();
            var api = global.Client(parsed);
            var mayAskAgain = true;
            try
            {
                var overview = await ExamineAsync(api, Add, cancellationToken).ConfigureAwait(false);
                foreach (var silo in overview["lostSilos"]?.AsArray() ?? [])
                {
                    findings.Add(Warning(
                        $"The silo {silo!["address"]} on '{silo["host"]}' was lost at {silo["lostAt"]!.GetValue<DateTimeOffset>():u}.",
                        "It crashed, was killed or stopped responding. See its log, and whether it ran out of memory."));
                }

                if (SagaHealth.FindGuesses(overview) is { } guesses) findings.Add(guesses with { IsWarning = true });
                findings.AddRange(SagaHealth.FindDelays(overview).Select(delay => delay with { IsWarning = true }));
                findings.AddRange(SagaHealth.FindRefusedEvents(overview).Select(refusal => refusal with { IsWarning = true }));
                foreach (var name in overview["subscriptionsInLoops"]?.AsArray() ?? [])
                {
                    findings.Add(Warning(
                        $"The subscriber of '{name}' continues a probable loop of events and commands.",
                        $"If that is not meant to go on: {Shell.Command("actors subscription pause", $"{name}")}"));
                }

                findings.AddRange(await JobBacklogHealth.ExamineAsync(api, overview, cancellationToken).ConfigureAwait(false));
                findings.AddRange(await ExamineOutboxesAsync(api, cancellationToken).ConfigureAwait(false));
                findings.AddRange(await ScheduleHealth.ExamineAsync(api, cancellationToken).ConfigureAwait(false));
            }
            catch (ApiException fault)
            {
                Add(Alert.StateUnknown, fault.Message, null);

                // The overview fails while a database is down, and the store can say which.
                mayAskAgain = fault is { Code: not null, Retryable: true };
            }

            if (mayAskAgain) findings.AddRange(await ExamineStoreAsync(api, cancellationToken).ConfigureAwait(false));

            new Printer(global.Json(parsed)).WriteRows(findings.ConvertAll(RowOf), Columns);
            return findings.TrueForAll(finding => finding.IsGood) ? ExitCodes.Done : ExitCodes.Failed;

            void Add(Alert? alert, string text, string? advice) => findings.Add(new Finding(alert, text, advice));
        });
        return doctor;
    }

    private static JsonNode RowOf(Finding finding)
        => new JsonObject { ["result"] = finding.Result, ["finding"] = finding.Text, ["advice"] = finding.Advice };

    private static Finding Warning(string text, string? advice) => new(Alert: null, text, advice) { IsWarning = true };

    /// <summary>Returns the overview that it has examined.</summary>
    private static async Task<JsonNode> ExamineAsync(
        ApiClient api, Action<Alert?, string, string?> add, CancellationToken cancellationToken)
    {
        var answer = await api.SendAsync(new ApiRequest(HttpMethod.Get, "/overview"), cancellationToken).ConfigureAwait(false);
        var overview = answer.With("at");
        add(null, $"The server at {api.Address} answers.", null);

        // The overview is cached, so its time is not the server's clock.
        var clock = (TimeProvider.System.GetUtcNow() - answer.Date)?.Duration();
        if (clock > ClockMax)
        {
            add(
                Alert.ClockOfThisMachine,
                $"This machine's clock and the server's differ by {clock.Value.TotalSeconds:0} seconds.",
                "Synchronize them. Locks stay safe, but times are shown wrong.");
        }

        var age = answer.Date - overview["at"]!.GetValue<DateTimeOffset>();
        if (age > ClockMax) add(null, $"The following findings are {age.Value.TotalSeconds:0} seconds old.", null);

        foreach (var (status, count) in overview["silos"]!.AsObject())
        {
            var text = $"Silos that are {status}: {count}.";
            if (status == "active") add(null, text, null);
            else add(Alert.SiloNotActive, text, "See 'actors cluster list', and the logs of these silos.");
        }

        foreach (var finding in SagaHealth.FindProblems(overview)) add(finding.Alert, finding.Text, finding.Advice);
        foreach (var role in overview["vacantRoles"]!.AsArray())
        {
            add(Alert.RoleVacant, $"Nobody leads the role '{role!["role"]}'.", "Start a candidate for it.");
        }

        foreach (var group in overview["vacantGroups"]!.AsArray())
        {
            var text = $"{group!["partitions"]} partitions of the group '{group["group"]}' have no owner.";
            add(Alert.GroupVacant, text, "Start a member for it.");
        }

        foreach (var subscription in overview["subscriptionProblems"]?.AsArray() ?? [])
        {
            var (finding, advice) = Explain(subscription!);
            var text = $"The subscription '{subscription!["name"]}' {finding}. {subscription["detail"]}".TrimEnd();
            add(Alert.SubscriptionNeedsOperator, text, advice);
        }

        foreach (var timer in overview["timerProblems"]?.AsArray() ?? [])
        {
            add(
                Alert.TimerFailing,
                $"The timer '{timer!["timer"]}' of the {timer["type"]} '{timer["id"]}' has failed with '{timer["code"]}', and is retried.",
                $"See why: {Shell.Command("actors entity timers", $"{timer["type"]}", $"{timer["id"]}")}");
        }

        foreach (var schedule in overview["scheduleProblems"]?.AsArray() ?? [])
        {
            add(
                Alert.ScheduleFailing,
                $"The last run of the schedule '{schedule!["name"]}' was not done: '{schedule["code"]}'.",
                $"See why: {Shell.Command("actors schedule runs", $"{schedule["name"]}")}");
        }

        return overview;
    }

    private static async Task<IReadOnlyList<Finding>> ExamineOutboxesAsync(ApiClient api, CancellationToken cancellationToken)
    {
        try
        {
            return await OutboxHealth.ExamineAsync(api, cancellationToken).ConfigureAwait(false);
        }
        catch (ApiException fault)
        {
            return [Warning($"The outboxes of applications were not checked. {fault.Message}", null)];
        }
    }

    private static async Task<IReadOnlyList<Finding>> ExamineStoreAsync(ApiClient api, CancellationToken cancellationToken)
    {
        try
        {
            var store = await StoreHealth.ReadAsync(api, cancellationToken).ConfigureAwait(false);
            return [.. StoreHealth.Examine(store), .. ProductionChecks.Examine(store)];
        }
        catch (ApiException fault)
        {
            return [new Finding(Alert.StateUnknown, $"The state of the store is unknown. {fault.Message}", Advice: null)];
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
