using System.Collections.Immutable;
using System.Globalization;
using Actors.Commands;
using Actors.Entities;
using Actors.Entities.Counters;

namespace Actors.Tests.Timers;

/// <summary>An entity that sets the timers that it is told to, and notes which have rung.</summary>
[Entity("alarm")]
public sealed class Alarm : Entity<AlarmState>,
    IHandle<SetAlarm, int>, IHandle<SetAlarms, int>, IHandle<StopAlarm, int>, IHandle<Ring, int>,
    IHandle<SetLife, int>, IHandle<Misuse, int>
{
    /// <summary>Lets the handlers continue that block.</summary>
    internal static ManualResetEventSlim Gate { get; } = new();

    public HandlerResult<int> Handle(SetAlarm command)
        => Update(State, Context.Timers.Count)
            .Tagged([.. Enumerable.Range(0, EntityRules.TagsMax).Select(tag => $"{tag}")])
            .Schedule(command.Name, TimeSpan.FromSeconds(command.Seconds), command.Ring);

    public HandlerResult<int> Handle(SetAlarms command) => Enumerable.Range(0, command.Count)
        .Aggregate(Update(State, 0), (result, i) => result.Schedule($"t{i}", Now.AddHours(1), new Ring($"t{i}")));

    public HandlerResult<int> Handle(StopAlarm command) => Update(State, 0).Unschedule(command.Name);

    public HandlerResult<int> Handle(SetLife command) => command.Seconds is { } seconds
        ? Update(State with { IsRepaired = command.Repairs }, 0).ExpiringIn(TimeSpan.FromSeconds(seconds))
        : Update(State with { IsRepaired = command.Repairs }, 0).NeverExpiring();

    public HandlerResult<int> Handle(Ring command)
    {
        var rung = Update(State with { Rung = State.Rung.Add(command.Note) }, 0);
        return command.Does switch
        {
            "throw" when !State.IsRepaired => throw new InvalidOperationException($"The bell {command.Pin} is broken."),
            "refuse" => Refuse("silent", "Not now."),
            "reply" => Reply(0),
            "remove" => Remove(0),
            "grow" => Update(State with { Rung = [new string('x', 2_000_000)] }, 0),
            "block" when Gate.Wait(TimeSpan.FromMinutes(3)) => rung,
            _ when command.Does.Split(' ') is ["chain", var name, var at]
                => rung.Schedule(name, DateTimeOffset.Parse(at, CultureInfo.InvariantCulture), new Ring("next")),
            _ => rung,
        };
    }

    public HandlerResult<int> Handle(Misuse command) => command.How switch
    {
        "unchanged" => Reply(0).Schedule("a", TimeSpan.Zero, new Ring("a")),
        "removed" => Remove(0).Schedule("a", TimeSpan.Zero, new Ring("a")),
        _ => Update(State, 0).Schedule("a", TimeSpan.Zero, new Counter.Add(1)),
    };
}

public sealed record AlarmState
{
    public ImmutableList<string> Rung { get; init; } = [];

    public bool IsRepaired { get; init; }
}

public sealed record SetAlarm(string Name, double Seconds, Ring Ring) : ICommand<Alarm, int>;

public sealed record SetAlarms(int Count) : ICommand<Alarm, int>;

public sealed record StopAlarm(string Name) : ICommand<Alarm, int>;

public sealed record SetLife(double? Seconds, bool Repairs = false) : ICommand<Alarm, int>;

public sealed record Ring(string Note, string Does = "", [Secret] string Pin = "") : ICommand<Alarm, int>;

public sealed record Misuse(string How) : ICommand<Alarm, int>;
