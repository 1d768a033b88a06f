using System.Collections.Concurrent;
using System.Diagnostics;
using Actors.Participant;
using Actors.Sagas;
using Actors.Testing;
using Actors.Tests.Outbound;
using Actors.Tests.Requests;
using Actors.Tests.Support;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.HttpResults;
using Microsoft.Data.Sqlite;
using Microsoft.Extensions.DependencyInjection;

namespace Actors.Tests.Sagas;

/// <summary>Steps whose targets are no entities: services that speak HTTP, and methods of the application.</summary>
public sealed class SagaParticipantTests(SagaParticipantTests.Node node) : IClassFixture<SagaParticipantTests.Node>, IAsyncLifetime
{
    private readonly Mailer _mailer = node.Mailer = new();
    private readonly ActorsTestHost _host = node.Host;
    private Receiver? _service;

    private Receiver Service => _service!;

    public async ValueTask InitializeAsync() => _service = await Receiver.StartAsync();

    public ValueTask DisposeAsync() => Service.DisposeAsync();

    [Fact]
    public async Task Services_do_their_steps_and_later_steps_read_the_responses()
    {
        Service.Answer = (_, http) => http.Response.WriteAsJsonAsync(new { number = "LH400" });
        using var listener = new ActivityListener
        {
            ShouldListenTo = source => source.Name is "Actors.Sagas" or "Microsoft.Orleans.Application",
            Sample = (ref ActivityCreationOptions<ActivityContext> _) => ActivitySamplingResult.AllDataAndRecorded,
        };
        ActivitySource.AddActivityListener(listener);
        using var activity = new Activity("test") { ActivityTraceFlags = ActivityTraceFlags.Recorded }.Start();
        var saga = await RunAsync("b-1-ü");
        Assert.Equal(SagaStatus.Completed, saga.Status);
        var (flight, hotel) = (Service.Requests.First(), Service.Requests.Last());
        Assert.Equal(("/flights", """{"passenger":"Ada"}"""), (flight.Path, flight.Body));
        Assert.Equal("/hotels/LH400", hotel.Path);
        Assert.Equal(("book-trip/b-1-%C3%BC", "flight"), (flight.Headers["Actors-Saga"], flight.Headers["Actors-Step"]));
        Assert.Equal("Bearer of-the-service", hotel.Headers["Authorization"]);
        Assert.Contains($"{activity.TraceId}", flight.Headers["traceparent"], StringComparison.Ordinal);
        Assert.NotEqual(flight.Headers["Idempotency-Key"], hotel.Headers["Idempotency-Key"]);
        Assert.Equal("Ada flies LH400", Assert.Single(_mailer.Sent));
    }

    [Theory]
    [InlineData(409, "", "http-409", false)]
    [InlineData(422, """{"code":"no-rooms","detail":"All rooms are taken."}""", "no-rooms", false)]
    [InlineData(409, """{"code":"under-way"}""", "refused-under-way", false)]
    [InlineData(500, "", "http-500", true)]
    [InlineData(429, "", "http-429", true)]
    [SagaScenario(69)]
    public async Task A_refused_step_is_not_undone_and_one_in_doubt_is(int status, string body, string code, bool inDoubt)
    {
        Service.Answer = (request, http) =>
        {
            http.Response.StatusCode = request.Path.StartsWith("/hotels", StringComparison.Ordinal) ? status : 200;
            http.Response.Headers.Location = $"{Service.Address}flights";
            return http.Response.WriteAsync(request.Path == "/flights" ? """{"number":"LH1"}""" : body);
        };
        var saga = await RunAsync($"r-{code}");
        Assert.Equal((SagaStatus.Compensated, code), (saga.Status, saga.Error?.Code));
        var undone = Service.Requests.Where(request => request.Headers.ContainsKey("Actors-Undoes")).ToList();
        Assert.Equal(inDoubt ? ["/hotel-cancellations", "/flight-cancellations"] : ["/flight-cancellations"], undone.Select(request => request.Path));
        Assert.Equal(Service.Requests.First().Headers["Idempotency-Key"], undone[^1].Headers["Actors-Undoes"]);
        Assert.False(undone[^1].Headers.ContainsKey("Actors-In-Doubt"));
        Assert.Equal(inDoubt, undone[0].Headers.ContainsKey("Actors-In-Doubt"));

        // All attempts have one key.
        Assert.Equal(inDoubt ? 3 : 1, Service.Requests.Count(request => request.Path.StartsWith("/hotels", StringComparison.Ordinal)));
        Assert.Single(Service.Requests.Where(request => request.Path.StartsWith("/hotels", StringComparison.Ordinal)).Select(request => request.Headers["Idempotency-Key"]).Distinct());
    }

    [Fact]
    [SagaScenario(70)]
    public async Task A_service_may_take_its_time_and_more_attempts_than_the_step_has()
    {
        var asked = 0;
        Service.Answer = (request, http) =>
        {
            if (request.Path == "/flights" && ++asked < 6) http.Response.StatusCode = 202;
            return http.Response.WriteAsync("""{"number":"LH2"}""");
        };
        Assert.Equal(SagaStatus.Completed, (await RunAsync("w-1")).Status);
        Assert.Equal(6, asked);
    }

    /// <summary>The connection is cut after the commit, and the request arrives again while the first one is in progress.</summary>
    [Fact]
    [SagaScenario(15, 71)]
    public async Task A_service_with_receipts_does_each_step_once_although_responses_are_lost()
    {
        var file = Path.GetTempFileName();
        await using (var connection = new SqliteConnection($"Data Source={file}")) await SagaStep.PrepareAsync(connection, TestContext.Current.CancellationToken);
        var effects = new ConcurrentQueue<string>();
        var requests = 0;
        Service.Answer = async (request, http) =>
        {
            await using var connection = new SqliteConnection($"Data Source={file}");
            var result = await SagaStep.HandleAsync(http, connection, _ =>
            {
                effects.Enqueue(request.Path);

                // It says that it is one of several results, as methods with typed results do.
                Results<Ok<Flight>, Conflict> either = request.Path == "/hotels/LH4" ? TypedResults.Conflict() : TypedResults.Ok(new Flight("LH4"));
                return Task.FromResult<IResult>(either);
            });
            if (Interlocked.Increment(ref requests) % 2 == 1) http.Abort();
            else await result.ExecuteAsync(http);
        };
        Assert.Equal(SagaStatus.Compensated, (await RunAsync("l-1")).Status);
        Assert.Equal(["/flights", "/flight-cancellations"], effects.Where(path => path != "/hotels/LH4"));
        SqliteConnection.ClearAllPools();
        File.Delete(file);
    }

    [Fact]
    public async Task A_method_that_throws_is_called_again_and_one_that_refuses_is_not()
    {
        Service.Answer = (_, http) => http.Response.WriteAsync("""{"number":"LH3"}""");
        _mailer.Failures = 2;
        Assert.Equal(SagaStatus.Completed, (await RunAsync("m-1")).Status);
        _mailer.Refuses = true;
        var refused = await RunAsync("m-2");
        Assert.Equal((SagaStatus.Compensated, "no-address"), (refused.Status, refused.Error?.Code));
    }

    /// <summary>Otherwise one service could make the list of all sagas unreadable.</summary>
    [Theory]
    [InlineData("""{"code":"full","code":"late"}""")]
    [InlineData("""{"code":"\ud800"}""")]
    [InlineData("levels")]
    public async Task A_response_that_is_no_proper_JSON_is_kept_as_text(string body)
    {
        if (body == "levels") body = new string('[', 64) + new string(']', 64);
        var id = $"j-{Guid.NewGuid():N}";
        var status = 409;
        Service.Answer = (request, http) =>
        {
            if (!request.Path.StartsWith("/hotels", StringComparison.Ordinal)) return http.Response.WriteAsync("""{"number":"LH5"}""");
            http.Response.StatusCode = status;
            return http.Response.WriteAsync(body);
        };
        var refused = await RunAsync($"{id}-refused");
        Assert.Equal((SagaStatus.Compensated, "http-409"), (refused.Status, refused.Error?.Code));
        status = 200;
        Assert.Equal(SagaStatus.Completed, (await RunAsync(id)).Status);
        Assert.Equal(body, (string?)(await HttpNode.SendAsync(_host, HttpMethod.Get, $"/v1/sagas/book-trip/{id}", null)).Body!["result"]!["hotel"]);
        Assert.Equal(200, (await HttpNode.SendAsync(_host, HttpMethod.Get, "/v1/sagas?view=full", null)).Status);
    }

    [Fact]
    [SagaScenario(69)]
    public async Task A_redirect_is_not_followed_and_undoes_nothing()
    {
        Service.Answer = (request, http) =>
        {
            if (request.Path != "/flights") http.Response.Redirect($"{Service.Address}flights");
            return http.Response.WriteAsync("""{"number":"LH1"}""");
        };

        var saga = await RunAsync("redirected");

        Assert.Equal((SagaStatus.Stuck, "http-302"), (saga.Status, saga.Error?.Code));
        Assert.Equal(["/flights", "/hotels/LH1"], Service.Requests.Select(request => request.Path));
    }

    [Fact]
    [SagaScenario(81)]
    public async Task Silos_call_no_address_that_is_not_allowed()
    {
        var saga = await RunAsync("a-1", $"http://localhost:{Service.Address.Port}");
        Assert.Equal((SagaStatus.Stuck, "address-not-allowed"), (saga.Status, saga.Error?.Code));
        await Assert.ThrowsAsync<ActorsException>(() => RunAsync("a-2", "nowhere"));
    }

    private async Task<SagaDescription> RunAsync(string id, string? address = null)
    {
        var input = new Trip(address ?? Service.Address.ToString().TrimEnd('/'), "Ada");
        var saga = await _host.Client.Sagas.StartAsync<BookTrip>(id, input, cancellationToken: TestContext.Current.CancellationToken);
        return await ServiceSaga.RestAsync(saga);
    }

    public sealed class Node : SharedHost
    {
        /// <summary>That of the test that runs.</summary>
        internal Mailer Mailer { get; set; } = new();

        protected override Task<ActorsTestHost> StartAsync() => ActorsTestHost.StartAsync(actors => actors.AddSaga<BookTrip>(), silo =>
        {
            silo.Configuration["Actors:Outbound:Allow:0"] = "127.0.0.1";
            silo.Services.AddTransient(_ => Mailer);
            silo.AddActivityPropagation();
        });
    }

    internal sealed record Trip(string Service, string Passenger);

    internal sealed record Flight(string Number);

    internal sealed class Mailer
    {
        internal ConcurrentQueue<string> Sent { get; } = [];

        internal int Failures { get; set; }

        internal bool Refuses { get; set; }

        internal Task SendAsync(string text)
        {
            if (Refuses) throw new StepRefusedException("no-address", "The passenger has no address.");
            if (Failures-- > 0) throw new IOException("The mail server has hung up.");
            Sent.Enqueue(text);
            return Task.CompletedTask;
        }
    }

    [Saga("book-trip")]
    internal sealed class BookTrip : SagaDefinition<Trip>
    {
        private static readonly SagaRetry Quick = new() { Attempts = 3, Delay = TimeSpan.FromMilliseconds(5), DelayMax = TimeSpan.FromMilliseconds(50) };

        protected override void Build(SagaBuilder<Trip> saga) => saga
            .Compensatable("flight", step => step
                .Do(x => HttpCommand.Post($"{x.Input.Service}/flights", new { x.Input.Passenger }))
                .Undo(x => HttpCommand.Post($"{x.Input.Service}/flight-cancellations"))
                .Retry(Quick))
            .Compensatable("hotel", step => step
                .Do(x => HttpCommand.Put($"{x.Input.Service}/hotels/{x.Result<Flight>("flight").Number}").WithHeader("Authorization", "Bearer of-the-service"))
                .Undo(x => HttpCommand.Post($"{x.Input.Service}/hotel-cancellations"))
                .Retry(Quick))
            .Compensatable("mail", step => step
                .Do<Mailer>((mailer, x, _) => mailer.SendAsync($"{x.Input.Passenger} flies {x.Result<Flight>("flight").Number}"))
                .Undo<Mailer>((mailer, _, _) => Task.CompletedTask)
                .Retry(Quick));
    }
}
