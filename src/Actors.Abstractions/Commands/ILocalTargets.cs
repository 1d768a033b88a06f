namespace Actors.Commands;

/// <summary>
/// The saga and entity classes of this process, if it is a silo. Each method returns why a message can never arrive, or null.
/// </summary>
internal interface ILocalTargets
{
    Refusal? CheckSaga(string definition);

    Refusal? CheckStart(string definition, string id, string input);

    /// <param name="name">The job's name.</param>
    /// <param name="id">The job's id.</param>
    /// <param name="input">The input as JSON text; null to check only the name.</param>
    /// <param name="inputType">The name of the input's type, or null.</param>
    Refusal? CheckJob(string name, string id, string? input, string? inputType);

    Refusal? CheckSignal(string definition, string name, string payload);

    Refusal? CheckCommand(string type, string command, string body);
}
