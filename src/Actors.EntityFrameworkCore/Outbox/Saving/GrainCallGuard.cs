using Actors.Jobs;
using Actors.Records;
using Microsoft.Extensions.DependencyInjection;

namespace Actors.EntityFrameworkCore;

/// <summary>Fails a call of an application's grain that would return although it has not saved a message.</summary>
internal sealed class GrainCallGuard : IIncomingGrainCallFilter
{
    internal static void AddTo(IServiceCollection services)
    {
        if (services.Any(service => service.ImplementationType == typeof(GrainCallGuard))) return;

        // First, because a filter of the application can save for the method.
        services.Insert(0, ServiceDescriptor.Singleton<IIncomingGrainCallFilter, GrainCallGuard>());
    }

    public Task Invoke(IIncomingGrainCallContext context)
    {
        // Jobs and steps have their own check, and the other calls of these run no code of the application.
        var isOwn = context.Grain is IRecordGrain or ISystemTarget;

        // One such call returns only some items of the method, which can save after the last one.
        var isPartOfMethod = context.InterfaceMethod.DeclaringType == typeof(IAsyncEnumerableGrainExtension);
        return isOwn || isPartOfMethod ? context.Invoke() : GuardAsync(context);
    }

    private static async Task GuardAsync(IIncomingGrainCallContext context)
    {
        using var work = UnsavedWork.Begin();
        await context.Invoke().ConfigureAwait(true);
        if (await work.FindUnsavedAsync().ConfigureAwait(true) is not { } subject) return;

        throw new InvalidOperationException(
            $"{context.InterfaceName}.{context.MethodName} would succeed without saving its outbox message for {subject}. "
            + "Its other work may be done, and a later save of that context still sends the message. "
            + "Call SaveChanges after you add the message, and before the method returns. "
            + "To drop the message, call ChangeTracker.Clear() and then SaveChanges.");
    }
}
