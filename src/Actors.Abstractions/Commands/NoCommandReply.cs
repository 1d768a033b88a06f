namespace Actors.Commands;

/// <summary>Stands for the reply of a command that has none. As JSON it is <c>{}</c>.</summary>
public sealed record NoCommandReply
{
    internal static NoCommandReply Value { get; } = new();
}
