using Actors.Commands;
using Actors.Sagas.Definitions;

namespace Actors.Sends;

internal sealed class LocalTargets(ICommandTargets commands, SagaRegistry sagas) : ILocalTargets
{
    public Refusal? CheckSaga(string definition) => sagas.Newest(definition) is null ? sagas.RefuseUnknown(definition) : null;

    public Refusal? CheckStart(string definition, string id, string input)
        => sagas.Newest(definition) is { } saga ? saga.ReadInput(id, input).Refusal : sagas.RefuseUnknown(definition);

    public Refusal? CheckJob(string name, string id, string? input)
    {
        if (sagas.Newest(name) is not { Plan.IsJob: true } job) return sagas.RefuseUnknownJob(name);
        return input is null ? null : job.ReadInput(id, input).Refusal;
    }

    public Refusal? CheckSignal(string definition, string name, string payload)
    {
        if (sagas.Newest(definition) is not { } newest) return sagas.RefuseUnknown(definition);

        // The saga may have been started with an earlier version.
        var versions = sagas.Classes.Where(version => version.Definition == definition);
        var isTaken = versions.Any(version => sagas.Find(definition, version.Number)!.ReadSignal(name, payload).Refusal is null);
        return isTaken ? null : newest.ReadSignal(name, payload).Refusal;
    }

    public Refusal? CheckCommand(string type, string command, string body) => commands.Check(type, command, body);
}
