using System.Collections.Concurrent;
using Actors.Sagas;
using Actors.Testing;
using Actors.Tests.Support;
using Microsoft.Extensions.DependencyInjection;

namespace Actors.Tests.Sagas;

/// <summary>A node with the shop, and with a saga whose loops call what each test puts into a <see cref="Hall"/>.</summary>
public sealed class LoopHost : IAsyncLifetime
{
    internal ActorsTestHost Node { get; private set; } = null!;

    internal Halls Halls { get; } = new();

    public async ValueTask InitializeAsync() => Node = SchemaHandler.Watch(await ActorsTestHost.StartAsync(
        actors => SagaHost.Configure(actors.AddSaga<Booking>()), silo => silo.Services.AddSingleton(Halls)));

    public ValueTask DisposeAsync() => Node.DisposeAsync();

    internal Task<SagaHandle> StartAsync(Hall hall, params string?[]? seats)
    {
        var id = $"{Guid.NewGuid():N}";
        Halls[id] = hall;
        return Node.Client.Sagas.StartAsync<Booking>(id, new BookingInput(seats));
    }
}

internal sealed record BookingInput(string?[]? Seats);

/// <summary>The halls by the ids of their sagas.</summary>
internal sealed class Halls : ConcurrentDictionary<string, Hall>;

internal sealed class Hall
{
    internal ConcurrentQueue<string> Calls { get; } = [];

    /// <summary>Replaces the list of a loop, by its name and the seats of the input.</summary>
    internal Func<string, string?[]?, IEnumerable<string?>?> List { get; set; } = (_, seats) => seats;

    /// <summary>Answers a call such as "pin b".</summary>
    internal Func<string, Task<string>> Answer { get; set; } = Task.FromResult;

    internal static Func<string, Task<string>> Refusing(params string[] calls)
        => call => calls.Contains(call) ? throw new StepRefusedException("taken", "No.") : Task.FromResult(call);

    internal Task<string> CallAsync(string call)
    {
        Calls.Enqueue(call);
        return Answer(call);
    }

    internal string[] Called(string prefix) => [.. Calls.Where(call => call.StartsWith(prefix, StringComparison.Ordinal)).Order()];
}

[Saga("booking")]
internal sealed class Booking(Halls halls) : SagaDefinition<BookingInput>
{
    private static readonly SagaRetry Twice = new() { Attempts = 2, Delay = TimeSpan.FromMilliseconds(1) };

    protected override void Build(SagaBuilder<BookingInput> saga) => saga
        .Query("open", step => step.Do<Halls, bool>((_, _, _) => Task.FromResult(true)))
        .ForEach("pin", x => halls[x.Id].List("pin", x.Input.Seats)!, step => step
            .Do<Halls, string>((_, x, _) => halls[x.Id].CallAsync($"pin {x.Item}"))
            .Undo<Halls>((_, x, _) => halls[x.Id].CallAsync($"free {x.Item}{(IsPinned(x) ? Own(x) : " in doubt")}"))
            .Parallelism(3).Timeout(TimeSpan.FromMinutes(5)).Retry(Twice).RetryUndo(Twice))
        .Pivot("pay", step => step.Do<Halls, string>((_, x, _) => halls[x.Id].CallAsync($"pay {x.Result<string?[]>("pin").Length}")))
        .ForEach("sell", x => x.Result<bool>("open") ? halls[x.Id].List("sell", x.Input.Seats)! : [], step => step
            .Do<Halls, string>((_, x, _) => halls[x.Id].CallAsync($"sell {x.Item}"))
            .Retry(Twice));

    /// <summary>To ask for the result of an item in doubt would repeat that item.</summary>
    private static bool IsPinned(SagaContext<BookingInput, string?> x) => !x.Invocation.IsInDoubt && x.HasResult("pin");

    private static string Own(SagaContext<BookingInput, string?> x)
    {
        if (x.Item == "misread") return $"{x.Result<int>("pin")}";
        return x.Result<string>("pin") == $"pin {x.Item}" ? "" : " with another result";
    }
}
