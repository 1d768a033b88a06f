using System.Text.RegularExpressions;
using Actors.Overview;
using Actors.Testing;
using Actors.Tests.Support;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace Actors.Tests.Overview;

/// <summary>Each finding that fails the doctor has a rule, and each rule a series.</summary>
public sealed partial class DoctorAlertTests
{
    private static readonly string Rules =
        File.ReadAllText(Path.Combine(Boards.Folder, "prometheus", "rules.yaml")).ReplaceLineEndings("\n");

    /// <summary>The alerts of the problems that <see cref="ProblemGauge"/> has no series for.</summary>
    private static readonly Dictionary<FindingCode, string> OtherAlerts = new()
    {
        [FindingCode.JobsFailed] = "JobsFailed",
        [FindingCode.NotChecked] = "StateUnknown",
        [FindingCode.PlanBlocked] = "StorePlanBlocked",
        [FindingCode.SagasStuck] = "SagasStuck",
        [FindingCode.SiloNotActive] = "SiloNotActive",
        [FindingCode.StorePaused] = "StorePaused",
        [FindingCode.StoreRestored] = "StoreRecovered",
        [FindingCode.StoreUnwritable] = "StoreUnwritable",
    };

    [Fact]
    public void All_that_fails_the_doctor_has_a_rule()
    {
        var problems = Enum.GetValues<FindingCode>().Skip(1).Where(code => FindingCodes.SeverityOf(code) == FindingSeverity.Problem);

        Assert.Equal(problems, ProblemGauge.Series.SelectMany(series => series.Codes).Concat(OtherAlerts.Keys).Order());
        Assert.All(OtherAlerts.Values, alert => Assert.Contains($"- alert: Actors{alert}\n", Rules, StringComparison.Ordinal));
    }

    [Fact]
    public async Task A_healthy_silo_counts_no_problem_of_each_kind_that_the_rules_select()
    {
        await using var host = await ActorsTestHost.StartAsync();

        var counts = await ReadAsync(host, found => found.ContainsKey("unknown"));

        Assert.Equal(Selected().Matches(Rules).Select(match => match.Groups[1].Value).Order(), counts.Keys.Order());
        Assert.All(counts, count => Assert.Equal(0, count.Value));
    }

    [Fact]
    public async Task Problems_are_counted_until_they_end()
    {
        await using var host = await ActorsTestHost.StartAsync();
        await SendAsync(host, HttpMethod.Put, "/v1/roles/mailer/candidates/a", """{"ttlSeconds":60}""");
        await SendAsync(host, HttpMethod.Delete, "/v1/roles/mailer/candidates/a");
        await SendAsync(host, HttpMethod.Put, "/v1/schedules/weekdays", """
            {"cron":"0 9 * * *","endsAt":"2020-01-01T00:00:00Z","to":{"command":{"type":"counter","id":"a","name":"add","body":{"amount":1}}}}
            """);

        var counts = await ReadAsync(host, found => found.ContainsKey("unknown"));

        Assert.Equal(["schedule-times", "vacant-role"], counts.Where(count => count.Value == 1).Select(count => count.Key).Order());
        await SendAsync(host, HttpMethod.Put, "/v1/roles/mailer/candidates/b", """{"ttlSeconds":3600}""");
        await ReadAsync(host, found => found["vacant-role"] == 0);
    }

    private static async Task SendAsync(ActorsTestHost host, HttpMethod method, string path, string? body = null)
    {
        var (status, answer) = await host.Http.RequestJsonAsync(method, path, body);
        Assert.True(status < 300, $"{path}: {answer}");
    }

    private static async Task<Dictionary<string, long>> ReadAsync(ActorsTestHost host, Predicate<Dictionary<string, long>> isDone)
    {
        var gauge = host.Services.GetServices<IHostedService>().OfType<ProblemGauge>().Single();
        await Eventually.StepAsync(() => isDone(Read()), () => host.AdvanceAsync(ProblemGauge.Period));
        return Read();

        Dictionary<string, long> Read() => gauge.Observe().ToDictionary(one => $"{one.Tags[0].Value}", one => one.Value);
    }

    [GeneratedRegex("""actors_problems\{problem="([^"]+)"\}""")]
    private static partial Regex Selected();
}
