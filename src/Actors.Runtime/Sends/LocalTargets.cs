using Actors.Commands;
using Actors.Jobs;
using Actors.Sagas.Definitions;

namespace Actors.Sends;

internal sealed class LocalTargets(
    ICommandTargets commands, SagaRegistry sagas, JobClasses jobs, JobSilos jobSilos, JobInputTypes inputTypes)
    : ILocalTargets
{
    public Refusal? CheckSaga(string definition) => sagas.Newest(definition) is null ? sagas.RefuseUnknown(definition) : null;

    public Refusal? CheckStart(string definition, string id, string input)
        => sagas.Newest(definition) is { } saga ? saga.ReadInput(id, input).Refusal : sagas.RefuseUnknown(definition);

    public Refusal? CheckJob(string name, string id, string? input, string? inputType)
    {
        if (inputTypes.Check(name, inputType) is { } otherType) return otherType;
        if (jobs.Find(name) is { } job) return input is null ? null : job.ReadInput(input).Refusal;

        // In a cluster, another silo can have the class, now or later.
        return jobSilos.IsAlone || sagas.Names.Contains(name) ? jobs.RefuseUnknown(name) : null;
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
