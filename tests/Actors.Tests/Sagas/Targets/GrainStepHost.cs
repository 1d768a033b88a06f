using System.Collections.Concurrent;
using Actors.Sagas;
using Actors.Testing;
using Actors.Tests.Support;
using Microsoft.Extensions.DependencyInjection;

namespace Actors.Tests.Sagas;

/// <summary>A node whose sagas call grains and methods. All of them report to the <see cref="Desk"/> of the test that runs.</summary>
public sealed class GrainStepHost : SharedHost
{
    internal static readonly Guid Locker = Guid.Parse("11111111-2222-3333-4444-555555555555");

    private static readonly SagaRetry Twice = new() { Attempts = 2, Delay = TimeSpan.FromMilliseconds(1) };

    internal Desk Desk { get; set; } = new();

    protected override Task<ActorsTestHost> StartAsync() => ActorsTestHost.StartAsync(
        actors => actors.AddSaga<Visit>().AddSaga<Limited>().AddSaga<Lacking>().AddSaga<Hasty>().AddSaga<Forgetful>(),
        silo => silo.Services.AddSingleton(this).AddTransient(_ => Desk.IsBroken ? throw new IOException("No desk.") : Desk));

    internal sealed record Guest(string Name = "ada", string? UndoAt = null, string? Calls = null);

    [Saga("visit")]
    internal sealed class Visit(GrainStepHost host) : SagaDefinition<Guest>
    {
        internal static readonly StepResult<string> Room = new("room");

        protected override void Build(SagaBuilder<Guest> saga) => saga
            .Compensatable(Room, step => step
                .DoGrain<IRoomGrain>(x => x.Input.Name + host.Desk.Wing, (room, x, _) => room.CallAsync("book", x.Invocation))
                .UndoGrain<IRoomGrain>(x => x.Input.UndoAt ?? x.Input.Name, (room, x, _) => room.CallAsync("free", x.Invocation))
                .Retry(Twice))
            .Parallel("extras", group => group
                .Compensatable("locker", step => step
                    .DoGrain<ILockerGrain>(_ => Locker, (locker, x, _) => locker.CallAsync("lock", x.Invocation))
                    .UndoGrain<ILockerGrain>(_ => Locker, (locker, x, _) => locker.CallAsync("unlock", x.Invocation))
                    .Retry(Twice))
                .Compensatable("note", step => step
                    .Do<Desk>((desk, x, _) => desk.CallAsync("note", x.Invocation))
                    .Undo<Desk>((desk, x, _) => desk.CallAsync("erase", x.Invocation))
                    .Retry(Twice)))
            .ForEach<long>("seats", _ => [7, -8], step => step
                .DoGrain<ISeatGrain, string>(x => x.Item, (seat, x, _) => seat.CallAsync("take", x.Invocation))
                .UndoGrain<ISeatGrain>(x => x.Item, (seat, x, _) => seat.CallAsync("leave", x.Invocation))
                .Retry(Twice))
            .Pivot("pay", step => step.Do<Desk>((desk, x, _) => desk.CallAsync("pay", x.Invocation)).Retry(Twice))
            .Retriable("thank", step => step.Do<Desk>((desk, x, _) => desk.CallAsync("thank", x.Invocation)).Retry(Twice));
    }

    [Saga("limited")]
    internal sealed class Limited : SagaDefinition<Guest>
    {
        protected override void Build(SagaBuilder<Guest> saga) => saga.Compensatable("room", step => step
            .DoGrain<IRoomGrain>(x => x.Id, (room, x, _) => room.CallAsync("book", x.Invocation))
            .UndoGrain<IRoomGrain>(x => x.Id, (room, x, _) => room.CallAsync("free", x.Invocation))
            .Timeout(TimeSpan.FromMinutes(5))
            .ConcurrencyMax(1));
    }

    [Saga("lacking")]
    internal sealed class Lacking : SagaDefinition<Guest>
    {
        protected override void Build(SagaBuilder<Guest> saga) => saga
            .When("service", x => x.Input.Calls == "service", then => then.Compensatable("ask", step => step
                .Do<IFormatProvider>((_, _, _) => Task.CompletedTask)
                .Undo<IRoomGrain>((_, _, _) => Task.CompletedTask)))
            .Pivot("call", step => step.DoGrain<IUnbuiltGrain>(x => x.Id, (grain, _, _) => grain.CallAsync()));
    }

    [Saga("forgetful")]
    internal sealed class Forgetful : SagaDefinition<Guest>
    {
        protected override void Build(SagaBuilder<Guest> saga) => saga.Pivot("room", step => step
            .DoGrain<IRoomGrain>(x => x.Id, (room, x, _) => room.CallAsync("book", x.Invocation))
            .KeyLifetime(TimeSpan.FromHours(1))
            .Retry(new SagaRetry { Attempts = 1 }));
    }

    [Saga("hasty")]
    internal sealed class Hasty : SagaDefinition<Guest>
    {
        protected override void Build(SagaBuilder<Guest> saga) => saga.Pivot("room", step => step
            .DoGrain<IRoomGrain>(x => x.Id, (room, x, _) => room.HurryAsync(x.Invocation))
            .Timeout(TimeSpan.FromMinutes(5))
            .Retry(new SagaRetry { Attempts = 1 }));
    }
}

internal sealed class Desk
{
    private readonly ConcurrentQueue<(string Name, StepInvocation Invocation)> _calls = [];

    /// <summary>Answers a call such as "book ada".</summary>
    internal Func<string, StepInvocation, Task> Answer { get; set; } = (_, _) => Task.CompletedTask;

    /// <summary>A setting that is part of the key of a grain.</summary>
    internal string Wing { get; set; } = "";

    internal bool IsBroken { get; set; }

    internal string[] Names => [.. _calls.Select(call => call.Name)];

    internal StepInvocation[] Of(string name) => [.. _calls.Where(call => call.Name == name).Select(call => call.Invocation)];

    internal async Task<string> CallAsync(string name, StepInvocation invocation)
    {
        _calls.Enqueue((name, invocation));
        await Answer(name, invocation);
        return name;
    }
}

[Alias("tests.room-grain")]
internal interface IRoomGrain : IGrainWithStringKey
{
    [Alias("Call")]
    Task<string> CallAsync(string verb, StepInvocation invocation);

    [ResponseTimeout("00:00:00.05")]
    [Alias("Hurry")]
    Task HurryAsync(StepInvocation invocation);
}

[Alias("tests.locker-grain")]
internal interface ILockerGrain : IGrainWithGuidKey
{
    [Alias("Call")]
    Task CallAsync(string verb, StepInvocation invocation);
}

[Alias("tests.seat-grain")]
internal interface ISeatGrain : IGrainWithIntegerKey
{
    [Alias("Call")]
    Task<string> CallAsync(string verb, StepInvocation invocation);
}

[Alias("tests.unbuilt-grain")]
internal interface IUnbuiltGrain : IGrainWithStringKey
{
    [Alias("Call")]
    Task CallAsync();
}

internal sealed class RoomGrain(GrainStepHost host) : Grain, IRoomGrain
{
    public Task<string> CallAsync(string verb, StepInvocation invocation)
        => host.Desk.CallAsync($"{verb} {this.GetPrimaryKeyString()}", invocation);

    public Task HurryAsync(StepInvocation invocation) => CallAsync("hurry", invocation);
}

internal sealed class LockerGrain(GrainStepHost host) : Grain, ILockerGrain
{
    public Task CallAsync(string verb, StepInvocation invocation) => host.Desk.CallAsync($"{verb} {this.GetPrimaryKey()}", invocation);
}

internal sealed class SeatGrain(GrainStepHost host) : Grain, ISeatGrain
{
    public Task<string> CallAsync(string verb, StepInvocation invocation)
        => host.Desk.CallAsync($"{verb} {this.GetPrimaryKeyLong()}", invocation);
}
