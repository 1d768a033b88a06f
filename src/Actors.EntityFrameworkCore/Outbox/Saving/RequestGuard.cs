using Actors.Jobs;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;

namespace Actors.EntityFrameworkCore;

/// <summary>Fails a web request that would report success although it has not saved a message.</summary>
internal sealed class RequestGuard : IStartupFilter
{
    public Action<IApplicationBuilder> Configure(Action<IApplicationBuilder> next) => application =>
    {
        application.Use(InvokeAsync);
        next(application);
    };

    private static async Task InvokeAsync(HttpContext http, RequestDelegate next)
    {
        using var work = UnsavedWork.Begin();
        var hasRefused = false;

        // These callbacks run in reverse order, so one of the application can still save.
        http.Response.OnStarting(RequireSavedAsync);
        await next(http).ConfigureAwait(false);

        // A response without a body has not started yet, and one that streams can have added more messages.
        await RequireSavedAsync().ConfigureAwait(false);

        async Task RequireSavedAsync()
        {
            if (hasRefused || http.Response.StatusCode >= StatusCodes.Status400BadRequest) return;
            if (await work.FindUnsavedAsync().ConfigureAwait(false) is not { } subject) return;

            hasRefused = true;
            throw new InvalidOperationException(
                $"The request would succeed without saving its outbox message for {subject}. Its other work may be done. "
                + "Call SaveChanges after you add the message, and before the response is written. "
                + "To drop the message, call ChangeTracker.Clear() and then SaveChanges.");
        }
    }
}
