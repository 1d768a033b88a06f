using Actors.Contracts;
using Actors.Hosting;
using Actors.Jobs;
using Actors.Sagas;

namespace Actors.Exceptions;

[RegisterConverter, RegisterSerializer]
internal sealed class ActorsSetupConverter(IServiceProvider services) : ExceptionConverter<ActorsSetupException>(services)
{
    protected override ExceptionSurrogate Describe(ActorsSetupException exception) => new() { IsTransient = exception.IsTransient };

    protected override ActorsSetupException Create(ExceptionSurrogate sent) => new(sent.Message) { IsTransient = sent.IsTransient };
}

[RegisterConverter, RegisterSerializer]
internal sealed class JobFailedConverter(IServiceProvider services) : ExceptionConverter<JobFailedException>(services)
{
    protected override JobFailedException Create(ExceptionSurrogate sent) => new(sent.Message);
}

[RegisterConverter, RegisterSerializer]
internal sealed class JobPostponedConverter(IServiceProvider services) : ExceptionConverter<JobPostponedException>(services)
{
    protected override ExceptionSurrogate Describe(JobPostponedException exception) => new() { RetryAfter = exception.Delay };

    protected override JobPostponedException Create(ExceptionSurrogate sent) => new(sent.RetryAfter.GetValueOrDefault());
}

[RegisterConverter, RegisterSerializer]
internal sealed class SagaDataConverter(IServiceProvider services) : ExceptionConverter<SagaDataException>(services)
{
    protected override SagaDataException Create(ExceptionSurrogate sent) => new(sent.Message);
}

[RegisterConverter, RegisterSerializer]
internal sealed class MissingResultConverter(IServiceProvider services) : ExceptionConverter<MissingResultException>(services)
{
    protected override ExceptionSurrogate Describe(MissingResultException exception) => new() { Step = exception.Step };

    protected override MissingResultException Create(ExceptionSurrogate sent) => new(sent.Step!, sent.Message);
}

[RegisterConverter, RegisterSerializer]
internal sealed class NotStartedConverter(IServiceProvider services) : ExceptionConverter<NotStartedException>(services)
{
    protected override NotStartedException Create(ExceptionSurrogate sent) => new();
}

[RegisterConverter, RegisterSerializer]
internal sealed class StepTargetConverter(IServiceProvider services) : ExceptionConverter<StepTargetException>(services)
{
    protected override ExceptionSurrogate Describe(StepTargetException exception) => new() { IsMissing = exception.IsMissing };

    protected override StepTargetException Create(ExceptionSurrogate sent) => new(sent.Message) { IsMissing = sent.IsMissing };
}

[RegisterConverter, RegisterSerializer]
internal sealed class LoopListConverter(IServiceProvider services) : ExceptionConverter<LoopListException>(services)
{
    protected override ExceptionSurrogate Describe(LoopListException exception) => new() { Code = exception.Code };

    protected override LoopListException Create(ExceptionSurrogate sent) => new(sent.Code!, sent.Message);
}

[RegisterConverter, RegisterSerializer]
internal sealed class UpgradeConverter(IServiceProvider services) : ExceptionConverter<UpgradeException>(services)
{
    protected override ExceptionSurrogate Describe(UpgradeException exception) => new() { JsonPath = exception.Path };

    protected override UpgradeException Create(ExceptionSurrogate sent) => new(sent.Message, sent.JsonPath!, sent.InnerStandIn!);
}

[RegisterConverter, RegisterSerializer]
internal sealed class InexactRequestConverter(IServiceProvider services) : ExceptionConverter<InexactRequestException>(services)
{
    protected override ExceptionSurrogate Describe(InexactRequestException exception) => new() { JsonPath = exception.Path };

    protected override InexactRequestException Create(ExceptionSurrogate sent) => new(sent.Message, sent.JsonPath);
}

[RegisterConverter, RegisterSerializer]
internal sealed class MissingOffsetConverter(IServiceProvider services) : ExceptionConverter<MissingOffsetException>(services)
{
    protected override ExceptionSurrogate Describe(MissingOffsetException exception) => new() { JsonPath = exception.Path };

    protected override MissingOffsetException Create(ExceptionSurrogate sent) => new(sent.JsonPath);
}

[RegisterConverter, RegisterSerializer]
internal sealed class HiddenSecretConverter(IServiceProvider services) : ExceptionConverter<HiddenSecretException>(services)
{
    protected override ExceptionSurrogate Describe(HiddenSecretException exception) => new() { JsonPath = exception.Path };

    protected override HiddenSecretException Create(ExceptionSurrogate sent) => new(sent.JsonPath);
}
