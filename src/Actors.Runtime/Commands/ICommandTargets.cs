namespace Actors.Commands;

/// <summary>What callers may send commands to. Sagas and subscriptions ask it before they store such a command.</summary>
internal interface ICommandTargets
{
    /// <summary>Returns why the command can never be executed, or null.</summary>
    /// <param name="type">The entity type.</param>
    /// <param name="command">The command's name.</param>
    /// <param name="body">The command as JSON text; null if it is not known yet.</param>
    Refusal? Check(string type, string command, string? body);

    /// <summary>Returns the body of a command with its secrets marked. One that has none, or cannot be read, stays as it is.</summary>
    string MarkSecrets(string type, string command, string body);

    /// <summary>Returns the same text for all names and forms of one command; null if it cannot be read.</summary>
    string? Normalize(string type, string command, string body);

    /// <summary>The type of a command's reply; null if the command is unknown.</summary>
    Type? ReplyTypeOf(string type, string command);
}
