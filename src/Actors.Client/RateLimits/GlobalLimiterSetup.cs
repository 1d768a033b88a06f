using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Options;

namespace Actors.RateLimits;

/// <summary>
/// Gives ASP.NET Core's middleware the application's global limiter as a <see cref="SinglePassLimiter{TResource}"/>. It uses reflection,
/// because a reference would make every client need the ASP.NET Core runtime.
/// </summary>
internal static class GlobalLimiterSetup
{
    private static readonly Type? OptionsType = Type.GetType(
        "Microsoft.AspNetCore.RateLimiting.RateLimiterOptions, Microsoft.AspNetCore.RateLimiting", throwOnError: false);

    internal static void Register(IServiceCollection services)
    {
        if (OptionsType is null) return;
        services.TryAddEnumerable(ServiceDescriptor.Singleton(
            typeof(IPostConfigureOptions<>).MakeGenericType(OptionsType), typeof(Setup<>).MakeGenericType(OptionsType)));
    }

    private sealed class Setup<TOptions>(IHostApplicationLifetime? lifetime = null) : IPostConfigureOptions<TOptions>
        where TOptions : class
    {
        public void PostConfigure(string? name, TOptions options)
        {
            var property = typeof(TOptions).GetProperty("GlobalLimiter");
            if (property?.GetValue(options) is not { } own) return;

            var type = typeof(SinglePassLimiter<>).MakeGenericType(property.PropertyType.GenericTypeArguments);
            var singlePass = Activator.CreateInstance(type, own);
            property.SetValue(options, singlePass);

            // The middleware keeps the limiter that it finds while the host starts. Other code gets the application's own.
            lifetime?.ApplicationStarted.Register(() =>
            {
                if (property.GetValue(options) == singlePass) property.SetValue(options, own);
            });
        }
    }
}
