using Actors.Commands;
using Actors.Entities;

namespace Actors.Tests.Entities.Queries;

public enum Genre
{
    Unknown = 0,
    Rock = -1,
    FreeJazz = 2,
    Classical = 10,
}

public sealed record Venue(string Name, [Secret] string DoorCode);

public sealed record ShowState
{
    public string? City { get; init; }

    public int Free { get; init; }

    public decimal Price { get; init; }

    public DateTimeOffset? Starts { get; init; }

    public Genre Genre { get; init; }

    public bool IsOpen { get; init; }

    public Guid Organizer { get; init; }

    public DateOnly Day { get; init; }

    public Venue? Venue { get; init; }

    public string Note { get; init; } = "";
}

/// <summary>Stores a state, or deletes the show if there is none.</summary>
public sealed record PutShow(ShowState? State, int TtlSeconds = 0, string[]? Tags = null)
    : ICommand<Show, bool>, ICommand<PlainShow, bool>, ICommand<ShowByPrice, bool>;

public abstract class ShowBase : Entity<ShowState>, IHandle<PutShow, bool>
{
    public HandlerResult<bool> Handle(PutShow command)
    {
        if (command.State is not { } state) return Remove(true);
        var result = Update(state, true).Tagged([.. command.Tags ?? []]);
        return command.TtlSeconds > 0 ? result.ExpiringIn(TimeSpan.FromSeconds(command.TtlSeconds)) : result;
    }
}

[Entity("show")]
[Indexed(nameof(ShowState.City), nameof(ShowState.Free))]
[Indexed(nameof(ShowState.City))]
[Indexed(nameof(ShowState.Price))]
[Indexed(nameof(ShowState.IsOpen), nameof(ShowState.Starts))]
[Indexed(nameof(ShowState.Genre))]
[Indexed(nameof(ShowState.Organizer))]
[Indexed(nameof(ShowState.Day))]
[Indexed("Venue.Name")]
public sealed class Show : ShowBase;

/// <summary>A build without indexes. It writes tags as 0.2.0 does.</summary>
[Entity("show")]
public sealed class PlainShow : ShowBase;

/// <summary>A build with one of the indexes of <see cref="Show"/>, and another one.</summary>
[Entity("show")]
[Indexed(nameof(ShowState.Price))]
[Indexed(nameof(ShowState.Free))]
public sealed class ShowByPrice : ShowBase;
