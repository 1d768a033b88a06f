using System.Collections.Immutable;
using Actors.Commands;
using Actors.Entities;
using Actors.Sagas;
using Actors.Security;

namespace Actors.Tests.Sends;

/// <summary>An entity that sends what it is told to, and notes the letters that it gets. None of its commands has a reply.</summary>
[Entity("post")]
public sealed class Post : Entity<PostState>,
    IHandle<Dispatch>, IHandle<DispatchLater>, IHandle<Letter>, IHandle<Repair>, IHandle<Bounce>, IHandle<Hire>, IHandle<Missend>
{
    public HandlerResult Handle(Dispatch command)
    {
        var change = command.Ends switch
        {
            "remove" => Remove(),
            "expire" => Update(State).ExpiringIn(TimeSpan.FromMinutes(1)),
            _ => Update(State),
        };
        return command.Letters.Aggregate(change, (result, letter) => result.Send(command.To, letter));
    }

    public HandlerResult Handle(DispatchLater command) => Update(State).Schedule("later", TimeSpan.FromHours(1), command.Dispatch);

    public HandlerResult Handle(Letter command) => command.Does switch
    {
        "refuse" when !State.IsRepaired => Refuse("closed", $"Closed for {command.Pin}."),
        "throw" when !State.IsRepaired => throw new InvalidOperationException($"Broken by {command.Pin}."),
        "ignore" => Reply(),
        _ when command.Note == "fan-out" => Update(State with { Bounces = State.Bounces + 1 })
            .Start<Circular>($"{Id}-{State.Bounces + 1}", new Mailing(Id))
            .Send<Post>("reader", new Letter("copy")),
        _ when command.Note == "again" => Update(State with { Bounces = State.Bounces + 1 })
            .Start<Courier>($"{Id}-{State.Bounces + 1}", new Errand(Id, command.Note)),
        _ => Update(State with { Notes = State.Notes.Add(command.Note) }).Emit(new Delivered()),
    };

    public HandlerResult Handle(Repair command) => Update(State with { IsRepaired = true });

    public HandlerResult Handle(Bounce command) => Enumerable.Range(0, command.Copies)
        .Aggregate(Update(State with { Bounces = State.Bounces + 1 }), (result, _) => result.Send(command.To, command with { To = Id }));

    public HandlerResult Handle(Hire command) => Update(State).Start<Courier>(command.Saga, new Errand(command.To, command.Note));

    public HandlerResult Handle(Missend command)
    {
        var good = Update(State).Send<Post>(command.How, new Letter("good"));
        HandlerResult<NoCommandReply> refused = Refuse("no", "No.").Recording(State);
        return command.How switch
        {
            "saga" => good.Start<Ghost>("g", new Haunt()),
            "input" => good.Start<Courier>("c", new Haunt()),
            "entity" => good.Send<Timers.Alarm>("a", new Timers.Ring("a")),
            "token" => good.Send<AccessToken>("t", new AccessToken.Revoke()),
            "id" => good.Send("a/b", new Letter("bad")),
            "null" => good.Send(null!, new Letter("bad")),
            "unchanged" => Reply().Send(command.How, new Letter("bad")),
            "refused" => refused.Send(command.How, new Letter("bad")),
            _ => Update(State, 1).Send(command.How, new Letter("bad")),
        };
    }
}

public sealed record PostState
{
    public ImmutableList<string> Notes { get; init; } = [];

    public int Bounces { get; init; }

    public bool IsRepaired { get; init; }
}

public sealed record Dispatch(string To, ImmutableArray<Letter> Letters, string Ends = "") : ICommand<Post>;

public sealed record DispatchLater(Dispatch Dispatch) : ICommand<Post>;

public sealed record Letter(string Note, string Does = "", [Secret] string Pin = "") : ICommand<Post>;

public sealed record Repair : ICommand<Post>;

public sealed record Bounce(string To, int Copies) : ICommand<Post>;

public sealed record Hire(string Saga, string To, string Note) : ICommand<Post>;

public sealed record Missend(string How) : ICommand<Post>;

public sealed record Delivered;

public sealed record Errand(string To, string Note) : ISagaInput<Courier>;

/// <summary>It wrongly claims to be an input of <see cref="Courier"/> too.</summary>
public sealed record Haunt(int Rooms = 1) : ISagaInput<Ghost>, ISagaInput<Courier>;

[Saga("courier")]
public sealed class Courier : SagaDefinition<Errand>
{
    protected override void Build(SagaBuilder<Errand> saga)
        => saga.Pivot("deliver", step => step.Do<Post>(x => x.Input.To, x => new Letter(x.Input.Note)));
}

public sealed record Mailing(string To) : ISagaInput<Circular>;

/// <summary>Each of its 501 commands makes the post start it again.</summary>
[Saga("circular")]
public sealed class Circular : SagaDefinition<Mailing>
{
    protected override void Build(SagaBuilder<Mailing> saga) => saga
        .ForEach("mail", _ => Enumerable.Range(0, 501), step => step
            .Do<Post>(x => x.Input.To, _ => new Letter("fan-out"))
            .Undo<Post>(x => x.Input.To, _ => new Repair())
            .Parallelism(1));
}

/// <summary>No host registers it.</summary>
[Saga("ghost")]
public sealed class Ghost : SagaDefinition<Haunt>
{
    protected override void Build(SagaBuilder<Haunt> saga) => saga.Pivot("knock", step => step.Do<Post>(x => x.Id, _ => new Repair()));
}
