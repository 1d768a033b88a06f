using System.Data.Common;
using Actors.Participant;
using Actors.Tests.Support;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;

namespace Actors.Tests.Sagas;

/// <summary>A service's side of a saga, on its own database: whatever arrives twice, late or in the wrong order, each effect happens once.</summary>
public abstract class SagaStepTests : IAsyncLifetime
{
    private static readonly IServiceProvider Services = new ServiceCollection()
        .ConfigureHttpJsonOptions(_ => { }).AddLogging().AddAuthentication().AddBearerToken().Services.BuildServiceProvider();

    public async ValueTask InitializeAsync()
    {
        await PrepareAsync();
        await using var connection = Connect();
        await SagaStep.PrepareAsync(connection, Cancel);
        await SagaStep.PrepareAsync(connection, Cancel);
        await RunAsync(connection, null, "CREATE TABLE effects (name text)");
    }

    public abstract ValueTask DisposeAsync();

    [Fact]
    [SagaScenario(15)]
    public async Task A_request_that_arrives_many_times_at_once_has_one_effect_and_one_response()
    {
        var replies = await Task.WhenAll(Enumerable.Range(0, 16).Select(i => SendAsync("do", "booked", value: i)));
        Assert.All(replies, reply => Assert.Equal(200, reply.Status));
        Assert.Single(replies.Select(reply => reply.Body).Distinct());
        Assert.Equal(["booked"], await EffectsAsync());
    }

    [Fact]
    [SagaScenario(17)]
    public async Task An_undo_in_doubt_changes_nothing_without_its_step_and_bars_it()
    {
        Assert.Equal(200, (await SendAsync("undo", "cancelled", undoes: "do", inDoubt: true)).Status);
        Assert.Equal(409, (await SendAsync("do", "booked")).Status);
        Assert.Equal(200, (await SendAsync("undo", "cancelled", undoes: "do", inDoubt: true)).Status);
        Assert.Empty(await EffectsAsync());
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    [SagaScenario(16)]
    public async Task A_step_is_undone_once(bool inDoubt)
    {
        await SendAsync("do", "booked");
        await SendAsync("undo", "cancelled", undoes: "do", inDoubt);
        await SendAsync("undo", "cancelled", undoes: "do", inDoubt);
        AssertUndone(await SendAsync("do", "booked"));
        Assert.Equal(["booked", "cancelled"], await EffectsAsync());
    }

    /// <summary>A saga that repeats its step before the undo does both again after a crash, and then reports the doubt.</summary>
    [Fact]
    public async Task A_repeat_of_an_undo_gets_its_first_response_after_its_step_is_refused()
    {
        await SendAsync("do", "debited", isPivot: true);
        var first = await SendAsync("undo", "refunded", undoes: "do", value: 7);

        AssertUndone(await SendAsync("do", "debited", isPivot: true));

        Assert.Equal(first, await SendAsync("undo", "refunded", undoes: "do", inDoubt: true));
        Assert.Equal(["debited", "refunded"], await EffectsAsync());
    }

    [Theory]
    [InlineData(true, false)]
    [InlineData(true, true)]
    [InlineData(false, false)]
    public async Task Undos_with_different_keys_undo_a_step_once(bool hasReceipt, bool inDoubt)
    {
        if (hasReceipt) await SendAsync("do", "debited");

        var replies = await Task.WhenAll(Enumerable.Range(1, 8).Select(i => SendAsync($"undo-{i}", "refunded", undoes: "do", inDoubt)));

        Assert.All(replies, reply => Assert.Equal(200, reply.Status));
        Assert.Single(await EffectsAsync(), "refunded");
    }

    [Theory]
    [InlineData(200, 409)]
    [InlineData(503, 200)]
    public async Task A_repeat_of_a_step_follows_the_outcome_of_an_undo_in_progress(int undoStatus, int expected)
    {
        await SendAsync("do", "debited");
        var repeat = Task.FromResult((Status: 0, Body: ""));
        await SendAsync("undo", "refunded", undoes: "do", status: undoStatus, duringWork: () =>
        {
            repeat = Task.Run(() => SendAsync("do", "debited"), Cancel);
            return UntilRequestWaitsAsync();
        });

        Assert.Equal(expected, (await repeat.WaitAsync(Eventually.DefaultTimeout, Cancel)).Status);
    }

    [Theory]
    [InlineData(409)]
    [InlineData(202)]
    [InlineData(503)]
    public async Task An_undo_that_has_not_succeeded_marks_nothing(int status)
    {
        var done = await SendAsync("do", "debited");
        await SendAsync("undo", "refunded", undoes: "do", status: status, isPivot: true);
        await SendAsync("other-undo", "refunded", undoes: "late", status: status, isPivot: true);

        Assert.Equal(done, await SendAsync("do", "debited"));
        await SendAsync("late", "late");
        await SendAsync("undo", "refunded", undoes: "do");
        Assert.Equal(["debited", "late", "refunded"], await EffectsAsync());
    }

    [Fact]
    public async Task A_key_that_succeeds_after_refusals_is_undone_once()
    {
        await SendAsync("do", "debited", status: 409);
        await SendAsync("do", "debited");
        await SendAsync("undo", "refunded", undoes: "do", inDoubt: true);
        await SendAsync("other-undo", "refunded", undoes: "do");

        AssertUndone(await SendAsync("do", "debited"));
        Assert.Equal(["debited", "refunded"], await EffectsAsync());
    }

    /// <summary>The first undo had nothing to do. Then an operator has done the step of a second saga by hand.</summary>
    [Fact]
    public async Task A_barred_step_that_a_saga_records_as_done_is_undone()
    {
        await SendAsync("undo", "nothing", undoes: "do", inDoubt: true);
        AssertUndone(await SendAsync("do", "debited"));

        await SendAsync("other-undo", "refunded", undoes: "do");

        Assert.Equal(["refunded"], await EffectsAsync());
    }

    /// <summary>Released packages write this row, and repeat whatever it has.</summary>
    [Fact]
    public async Task An_undo_replaces_the_row_that_released_packages_read()
    {
        await using var connection = Connect();
        await connection.OpenAsync(Cancel);
        await RunAsync(connection, null, "INSERT INTO actors_receipts VALUES ('do', 200, '{}', 4000000000)");
        Assert.Equal((200, "{}"), await SendAsync("do", "debited"));

        await SendAsync("undo", "refunded", undoes: "do", inDoubt: true);

        await using var read = connection.CreateCommand();
        read.CommandText = "SELECT response FROM actors_receipts WHERE id = 'do' AND status = 409";
        Assert.Contains("step-undone", (string?)await read.ExecuteScalarAsync(Cancel), StringComparison.Ordinal);
    }

    /// <summary>The saga has a record that the step was done, so it does not need the receipt.</summary>
    [Fact]
    public async Task A_step_that_was_done_is_undone_without_its_receipt()
    {
        await SendAsync("undo", "cancelled", undoes: "do");
        AssertUndone(await SendAsync("do", "booked"));
        Assert.Equal(["cancelled"], await EffectsAsync());
    }

    [Theory]
    [InlineData(409)]
    [InlineData(422)]
    public async Task An_undo_in_doubt_changes_nothing_after_a_stored_refusal(int status)
    {
        var refused = await SendAsync("do", "debited", status: status, isPivot: true);

        var undone = await SendAsync("undo", "refunded", undoes: "do", inDoubt: true);

        Assert.Equal(200, undone.Status);
        Assert.Equal(refused, await SendAsync("do", "debited", isPivot: true));
        Assert.Empty(await EffectsAsync());
    }

    /// <summary>Two sagas can share the own key of a step, and each generates another key for its undo.</summary>
    [Fact]
    public async Task An_undo_in_doubt_changes_nothing_after_another_undo_has_barred_the_step()
    {
        await SendAsync("undo", "refunded", undoes: "do", inDoubt: true);

        var second = await SendAsync("other-undo", "refunded", undoes: "do", inDoubt: true);

        Assert.Equal(200, second.Status);
        Assert.Empty(await EffectsAsync());
    }

    [Theory]
    [InlineData(200, new[] { "debited", "refunded" })]
    [InlineData(409, new string[0])]
    [InlineData(503, new string[0])]
    public async Task An_undo_in_doubt_follows_the_outcome_of_a_step_in_progress(int status, string[] expected)
    {
        var undo = Task.CompletedTask;
        await SendAsync("do", "debited", status: status, isPivot: true, duringWork: () =>
        {
            // SQLite waits for its lock on the calling thread.
            undo = Task.Run(() => SendAsync("undo", "refunded", undoes: "do", inDoubt: true), Cancel);
            return UntilRequestWaitsAsync();
        });

        await undo.WaitAsync(Eventually.DefaultTimeout, Cancel);

        Assert.Equal(expected, await EffectsAsync());
    }

    /// <summary>An operator has done the step by hand, and has used <c>mark-done</c>.</summary>
    [Fact]
    public async Task A_refused_step_that_the_saga_records_as_done_is_undone()
    {
        await SendAsync("do", "debited", status: 409, isPivot: true);
        await SendAsync("undo", "refunded", undoes: "do");
        Assert.Equal(["refunded"], await EffectsAsync());
    }

    [Fact]
    public async Task What_is_refused_or_fails_leaves_nothing_and_can_be_repeated()
    {
        Assert.Equal(409, (await SendAsync("do", "booked", status: 409)).Status);
        Assert.Equal(202, (await SendAsync("do", "booked", status: 202)).Status);
        await Assert.ThrowsAsync<InvalidOperationException>(() => SendAsync("do", "booked", status: 0));
        Assert.Empty(await EffectsAsync());
        Assert.Equal(200, (await SendAsync("do", "booked")).Status);
        Assert.Equal(["booked"], await EffectsAsync());
        Assert.Equal(400, (await SendAsync("", "booked")).Status);
    }

    /// <summary>The saga has compensated after the refusal, and nothing would undo the late attempt.</summary>
    [Fact]
    [SagaScenario(51)]
    public async Task A_pivot_that_was_refused_stays_refused()
    {
        Assert.Equal(503, (await SendAsync("do", "paid", status: 503, isPivot: true)).Status);
        var refused = await SendAsync("do", "paid", status: 422, value: 7, isPivot: true);
        Assert.Equal(422, refused.Status);
        Assert.Equal(refused, await SendAsync("do", "paid", isPivot: true));
        Assert.Empty(await EffectsAsync());
        await SendAsync("other", "paid", isPivot: true);
        Assert.Equal(["paid"], await EffectsAsync());
    }

    [Fact]
    public async Task A_refusal_that_shows_its_status_only_when_it_is_executed_commits_nothing()
    {
        Assert.Equal(403, (await RespondAsync(Results.Forbid())).Status);
        Assert.Equal(403, (await RespondAsync(Results.Forbid())).Status);
        Assert.Equal(302, (await RespondAsync(Results.Redirect("/login"))).Status);
        Assert.Empty(await EffectsAsync());
    }

    [Fact]
    public async Task A_repeat_gets_the_status_headers_and_bytes_of_the_first_response()
    {
        IResult[] results =
        [
            Results.Content("""{"seat":"7ä"}""", "application/json"),
            Results.Created("/bookings/7", new { seat = 7 }),
            Results.Ok(new { seat = 7 }),
            Results.Text("ä", "text/plain", System.Text.Encoding.Latin1),
            Results.Bytes(new byte[] { 0, 1 }),
            Results.NoContent(),
        ];
        foreach (var (i, result) in results.Index())
        {
            var expected = await ExecuteAsync(_ => Task.FromResult(result));
            Assert.Equal(expected, await RespondAsync(result, $"key-{i}"));
            Assert.Equal(expected, await RespondAsync(Results.Conflict(), $"key-{i}"));
        }
    }

    [Fact]
    public async Task Expired_receipts_are_deleted_while_the_service_runs()
    {
        await SendAsync("b1", "old");
        await SendAsync("c1", "recent");
        await using var connection = Connect();
        await connection.OpenAsync(Cancel);
        await RunAsync(connection, null, "UPDATE actors_receipts SET created_at = 0 WHERE id = 'b1'");
        await SendAsync("a0", "sweeps");
        await SendAsync("b1", "old");
        await SendAsync("c1", "recent");
        Assert.Equal(["old", "recent", "sweeps", "old"], await EffectsAsync());
    }

    protected abstract Task PrepareAsync();

    protected abstract DbConnection Connect();

    /// <summary>Waits until a request is blocked by the transaction of another, if the database shows that.</summary>
    protected virtual Task UntilRequestWaitsAsync() => Task.CompletedTask;

    private static void AssertUndone((int Status, string Body) reply)
    {
        Assert.Equal(409, reply.Status);
        Assert.Contains("\"code\":\"step-undone\"", reply.Body, StringComparison.Ordinal);
    }

    private async Task<(int Status, string Body)> SendAsync(
        string id, string effect, string? undoes = null, bool inDoubt = false, int status = 200, int value = 0, bool isPivot = false,
        Func<Task>? duringWork = null)
    {
        using var body = new MemoryStream();
        var http = new DefaultHttpContext { RequestServices = Services, Response = { Body = body } };
        http.Request.Headers["Idempotency-Key"] = id;
        if (undoes is not null) http.Request.Headers["Actors-Undoes"] = undoes;
        if (isPivot) http.Request.Headers["Actors-Pivot"] = "true";
        if (inDoubt) http.Request.Headers["Actors-In-Doubt"] = "true";
        await using var connection = Connect();
        var result = await SagaStep.HandleAsync(http, connection, async transaction =>
        {
            await RunAsync(connection, transaction, $"INSERT INTO effects VALUES ('{effect}')");
            if (duringWork is not null) await duringWork();
            return status == 0 ? throw new InvalidOperationException() : Results.Json(new { value }, statusCode: status);
        });
        await result.ExecuteAsync(http);
        Assert.Equal(http.Response.StatusCode is 409 or 422, http.Response.Headers["Actors-Refused"] == "true");
        return (http.Response.StatusCode, System.Text.Encoding.UTF8.GetString(body.ToArray()));
    }

    private Task<(int Status, string Content)> RespondAsync(IResult result, string id = "do") => ExecuteAsync(async http =>
    {
        http.Request.Headers["Idempotency-Key"] = id;
        await using var connection = Connect();
        return await SagaStep.HandleAsync(http, connection, async transaction =>
        {
            await RunAsync(connection, transaction, "INSERT INTO effects VALUES ('booked')");
            return result;
        });
    });

    private static async Task<(int Status, string Content)> ExecuteAsync(Func<HttpContext, Task<IResult>> endpoint)
    {
        using var body = new MemoryStream();
        await using var scope = Services.CreateAsyncScope();
        var http = new DefaultHttpContext { RequestServices = scope.ServiceProvider, Response = { Body = body } };
        await (await endpoint(http)).ExecuteAsync(http);
        var response = http.Response;
        return (response.StatusCode, $"{response.ContentType} {response.Headers.Location} {Convert.ToHexString(body.ToArray())}");
    }

    private async Task<List<string>> EffectsAsync()
    {
        await using var connection = Connect();
        await connection.OpenAsync(Cancel);
        await using var command = connection.CreateCommand();
        command.CommandText = "SELECT name FROM effects";
        await using var reader = await command.ExecuteReaderAsync(Cancel);
        var effects = new List<string>();
        while (await reader.ReadAsync(Cancel)) effects.Add(reader.GetString(0));
        return effects;
    }

    private static async Task RunAsync(DbConnection connection, DbTransaction? transaction, string sql)
    {
        await using var command = connection.CreateCommand();
        (command.CommandText, command.Transaction) = (sql, transaction);
        await command.ExecuteNonQueryAsync(Cancel);
    }
}
