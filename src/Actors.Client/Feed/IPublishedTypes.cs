namespace Actors.Feed;

/// <summary>Knows the types of events that are published without an entity or a saga.</summary>
internal interface IPublishedTypes
{
    /// <summary>Returns the types that an event of this kind and name can have.</summary>
    IReadOnlyCollection<Type> Find(string kind, string name);
}
