using System.Reflection;
using System.Threading.RateLimiting;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Options;

namespace Actors.RateLimits;

/// <summary>
/// Gives ASP.NET Core's middleware the application's global limiter as a <see cref="CountOnceLimiter{TRequest}"/>. The middleware keeps
/// the limiter that it finds while the host starts; before and after, the options have the application's own. This uses reflection,
/// because a reference would make every client need the ASP.NET Core runtime.
/// </summary>
internal sealed class GlobalLimiterSetup(IServiceProvider services) : IHostedLifecycleService
{
    private const string OptionsType = "Microsoft.AspNetCore.RateLimiting.RateLimiterOptions, Microsoft.AspNetCore.RateLimiting";

    private Action? _restore;

    public Task StartingAsync(CancellationToken cancellationToken)
    {
        if (Type.GetType(OptionsType, throwOnError: false) is not { } type) return Task.CompletedTask;

        var options = ((IOptions<object>)services.GetRequiredService(typeof(IOptions<>).MakeGenericType(type))).Value;
        var property = type.GetProperty("GlobalLimiter")!;
        if (property.GetValue(options) is not { } own) return Task.CompletedTask;

        var wrap = typeof(GlobalLimiterSetup).GetMethod(nameof(Wrap), BindingFlags.NonPublic | BindingFlags.Static)!;
        var wrapped = wrap.MakeGenericMethod(property.PropertyType.GenericTypeArguments).Invoke(null, [own]);
        property.SetValue(options, wrapped);
        _restore = () =>
        {
            if (property.GetValue(options) == wrapped) property.SetValue(options, own);
        };
        return Task.CompletedTask;
    }

    public Task StartedAsync(CancellationToken cancellationToken)
    {
        _restore?.Invoke();
        return Task.CompletedTask;
    }

    public Task StartAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public Task StoppingAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public Task StoppedAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    private static CountOnceLimiter<TContext> Wrap<TContext>(PartitionedRateLimiter<TContext> own)
    {
        var response = typeof(TContext).GetProperty("Response")!;
        var register = response.PropertyType.GetMethod("RegisterForDispose")!;
        return new CountOnceLimiter<TContext>(own, (context, lease) => register.Invoke(response.GetValue(context), [lease]));
    }
}
