using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;

namespace Actors.Clustering;

/// <summary>
/// Cancels a call to the membership table of a single node only for its caller. That table has an address without a generation. Orleans
/// would send the cancellation there, find no receiver, and log an error. A wrapper cannot do this, because Orleans tests the table's type.
/// </summary>
internal sealed class EmbeddedTableFilter : IOutgoingGrainCallFilter
{
    internal static void AddTo(IServiceCollection services)
        => services.TryAddEnumerable(ServiceDescriptor.Singleton<IOutgoingGrainCallFilter, EmbeddedTableFilter>());

    public Task Invoke(IOutgoingGrainCallContext context)
    {
        if (context.Grain is not IMembershipTable) return context.Invoke();

        var request = context.Request;
        var cancellationToken = request.GetCancellationToken();
        if (!cancellationToken.CanBeCanceled) return context.Invoke();

        cancellationToken.ThrowIfCancellationRequested();

        // The token is the last parameter of each method of the table.
        request.SetArgument(request.GetArgumentCount() - 1, CancellationToken.None);
        var call = context.Invoke();

        // After a cancellation, no caller is left to observe its failure.
        call.Ignore();
        return call.WaitAsync(cancellationToken);
    }
}
