namespace Actors.Entities;

/// <summary>Where a command comes from. That decides from which backlog on it has to wait.</summary>
internal enum CommandSource
{
    /// <summary>A client, a saga, a schedule or a subscription.</summary>
    Caller,

    /// <summary>A send of another entity.</summary>
    OtherEntity,

    /// <summary>A send or a timer of the entity itself.</summary>
    Itself,
}
