using Actors.Calls;
using Actors.EntityFrameworkCore;
using Actors.Outboxes;
using Actors.Tests.Cli;
using Actors.Tests.Security;
using Actors.Tests.Support;
using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Logging.Testing;
using Microsoft.Extensions.Options;

namespace Actors.Tests.Outboxes;

/// <summary>Operators see and settle failed messages through the API and the command, without endpoints of the application.</summary>
[SecondTier]
public sealed class OutboxOperatorTests(OutboxNode node) : IClassFixture<OutboxNode>
{
    private const string Messages = $"POST outboxes/{OutboxNode.Name}/messages";

    [Fact]
    public async Task A_failed_message_is_listed_without_its_body_and_its_error_only_for_readers()
    {
        var watcher = await node.Api.TokenAsync("wanda", "cluster:see:*", "outboxes:operate:*");
        var reader = await node.Api.TokenAsync("rita", $"outboxes:read:{OutboxNode.Name}");
        var stranger = await node.Api.TokenAsync("sam", "locks:see:*");
        var id = await node.FailAsync("listed");

        var (seen, read) = (await node.FindAsync("listed", watcher), await node.FindAsync("listed", reader));

        Assert.Equal(("append", "closed", null), ((string?)seen!["name"], (string?)seen["code"], seen["detail"]));
        Assert.Contains("The journal is closed.", $"{read!["detail"]}", StringComparison.Ordinal);
        Assert.DoesNotContain("private body", read.Root.ToJsonString(), StringComparison.Ordinal);
        Assert.Null(await node.FindOutboxAsync(token: await node.Api.TokenAsync("otto", "outboxes:operate:other")));
        Assert.Equal(403, (await node.Api.SendAsync("GET outboxes", token: stranger)).Status);
        Assert.Equal(403, (await node.Api.SendAsync($"{Messages}/{id}/actions/drop", token: reader)).Status);
        await node.Api.OkAsync($"{Messages}/{id}/actions/drop");
    }

    [Fact]
    public async Task The_context_of_a_failed_message_is_shown_only_to_readers()
    {
        Requires.Linux("bash");
        var watcher = await node.Api.TokenAsync("walter", "cluster:see:*");
        using var tenant = ActorsContext.Set("tenant", "acme");
        var id = await node.FailAsync("context");

        var (seen, output) = (await node.FindAsync("context", watcher), await RunAsync("actors outbox list"));

        await node.Api.OkAsync($"{Messages}/{id}/actions/drop");
        Assert.Null(seen!["context"]);
        Assert.Contains("""{"tenant":"acme"}""", output, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_dropped_message_is_gone_and_the_log_says_who_and_why()
    {
        var token = await node.Api.TokenAsync("olga", $"outboxes:operate:{OutboxNode.Name}");
        var id = await node.FailAsync("dropped");

        await node.Api.OkAsync($"{Messages}/{id}/actions/drop", "{'reason':'Too\\nlate.'}", token);

        Assert.Null(await node.FindAsync("dropped"));
        Assert.Equal(404, (await node.Api.SendAsync($"{Messages}/{id}/actions/drop")).Status);
        var log = node.Api.Host.Services.GetRequiredService<FakeLogCollector>().GetSnapshot().Select(entry => entry.Message);
        Assert.Contains($"'olga' has asked to drop the message {id} of the outbox {OutboxNode.Name}. Reason: Too late.", log);
    }

    [Theory]
    [InlineData("7/actions/drop", 0, 400, "actors outbox list")]
    [InlineData("ID/actions/skip", 0, 404, "retry")]
    [InlineData("ID/actions/drop", 501, 400, "at most 500")]
    [InlineData("ID/actions/retry", 0, 404, "actors outbox list")]
    public async Task A_mistake_is_explained(string path, int reasonLength, int status, string advice)
    {
        var request = $"{Messages}/{path.Replace("ID", $"{Guid.NewGuid()}", StringComparison.Ordinal)}";

        var (actual, problem) = await node.Api.SendAsync(request, $"{{'reason':'{new string('a', reasonLength)}'}}");

        Assert.Equal(status, actual);
        Assert.Contains(advice, $"{problem!["detail"]}", StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_doctor_finds_a_failed_message_and_its_advice_delivers_it()
    {
        const string Journal = "it's $(odd)";
        var id = await node.FailAsync(Journal);

        // The next automatic attempt must not do the command's work.
        for (var i = 0; i < 8; i++) await FailAgainAsync();
        await node.CloseAsync(Journal, isClosed: false);
        var output = await RunAsync("""
            actors outbox list
            actors doctor > findings; echo "doctor $?"; cat findings
            grep -ao 'actors outbox retry .*' findings > advice; source advice
            """);

        Assert.Matches($@"{OutboxNode.Name} +{id} +entity/journal/it's \$\(odd\) +append +\d+ +closed", output);
        Assert.Contains("doctor 1\n", output, StringComparison.Ordinal);
        Assert.Contains($"The outbox {OutboxNode.Name} has failed messages. The oldest", output, StringComparison.Ordinal);
        Assert.EndsWith("actors: Done.\n", output, StringComparison.Ordinal);
        await node.Api.Host.SettleAsync(cancellationToken: Cancel);
        Assert.Equal(["private body"], await node.EntriesAsync(Journal));
        Assert.Null(await node.FindOutboxAsync());

        async Task FailAgainAsync()
        {
            await node.Api.OkAsync($"{Messages}/{id}/actions/retry");
            await node.Api.Host.SettleAsync(cancellationToken: Cancel);
        }
    }

    [Fact]
    public async Task An_outbox_whose_table_cannot_be_read_does_not_pass_for_empty()
    {
        Requires.Linux("bash");
        var id = await node.FailAsync("unread");
        await using var books = node.NewContextWithoutOutbox();
        await books.Database.ExecuteSqlRawAsync("ALTER TABLE actors_outbox RENAME TO away", Cancel);

        var output = await RunAsync("actors outbox list; echo \"list $?\"");
        var (status, _) = await node.Api.SendAsync($"{Messages}/{id}/actions/drop");

        await books.Database.ExecuteSqlRawAsync("ALTER TABLE away RENAME TO actors_outbox", Cancel);
        Assert.Matches($"^actors: The outbox '{OutboxNode.Name}' does not answer.*\nlist 6\n$", output);
        Assert.Equal(503, status);
        Assert.Equal("actors: Done.\n", await RunAsync($"actors outbox drop {OutboxNode.Name} {id} --reason 'Not needed.'"));
    }

    [Fact]
    public async Task The_list_and_the_doctor_name_a_tenants_database_that_cannot_be_read()
    {
        Requires.Linux("bash");
        var process = new FakeProcess { Unreadable = ["the database of the tenant 'acme'"] };
        var reference = node.Api.Host.Grains.CreateObjectReference<IOutboxProcess>(process);
        var outboxes = node.Api.Host.Grains.GetGrain<IOutboxGrain>(OutboxRules.GrainKey);
        await outboxes.ReportAsync(new OutboxReport("Tenants.Db", Failed: 0, Unreadable: 1), reference, Cancel);

        var output = await RunAsync("actors outbox list; echo \"list $?\"; actors doctor; echo \"doctor $?\"");

        await outboxes.ReportAsync(new OutboxReport("Tenants.Db", Failed: 0), reference, Cancel);
        GC.KeepAlive(process);
        const string Finding = "The outbox '?Tenants.Db'? cannot read [^\n]*the database of the tenant 'acme'";
        Assert.Matches($"(?s){Finding}.*list 6\n.*{Finding}.*doctor 1\n", output);
    }

    [Fact]
    public async Task A_noted_failure_is_shown_before_a_census_and_after_reports_have_failed()
    {
        var grains = node.Api.Host.Grains;
        var attempts = 0;
        var calls = new GrainCalls(grains, Options.Create(new ActorsClientOptions()), TimeProvider.System)
        {
            Grains = () => Interlocked.Increment(ref attempts) == 1 ? throw new TypeLoadException("An older silo.") : grains,
        };
        var process = new FakeProcess(new FailedMessage(Guid.NewGuid(), "saga/a/1", "", 1, "no", null));
        using var reporter = new OutboxReporter("Early.Db", process, () => null, calls, NullLogger.Instance);
        await reporter.StartedAsync(Cancel);

        reporter.NoteFailure();

        await Eventually.HoldsAsync(async () => await node.FindOutboxAsync("Early.Db") is not null);
        await reporter.StoppingAsync(Cancel);

        // Leave no alarm for the other tests.
        process.Clear();
        var successor = grains.CreateObjectReference<IOutboxProcess>(new FakeProcess());
        await calls.Grain<IOutboxGrain>(OutboxRules.GrainType, OutboxRules.GrainKey)
            .ReportAsync(new OutboxReport("Early.Db", Failed: 0), successor, Cancel);
    }

    private async Task<string> RunAsync(string commands)
    {
        using var script = new Script();
        return await script.RunAsync(node.Api.Host.Http.BaseAddress!, $"export ACTORS_TOKEN={GuardedNode.Owner}\n{commands}");
    }
}
