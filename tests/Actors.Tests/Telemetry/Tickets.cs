using System.Collections.Concurrent;
using Actors.Commands;
using Actors.Entities;
using Actors.Feed;
using Actors.Testing;
using Actors.Tests.Support;

namespace Actors.Tests.Telemetry;

/// <summary>An entity whose commands name their tenant, so that a test can compare that with the context of all that they cause.</summary>
internal static class Tickets
{
    internal const string Kind = "entity/tenant-ticket";
    internal const string Nobody = "nobody";

    private static readonly ConcurrentQueue<(string Id, string Tenant)> Runs = [];

    internal static string TenantOf(ActorsContext context) => context.GetValueOrDefault("tenant", Nobody);

    /// <summary>Starts work in the context of a tenant.</summary>
    internal static Task As(string tenant, Func<Task> start)
    {
        using (tenant == Nobody ? ActorsContext.Leave() : ActorsContext.SetTenant(tenant)) return start();
    }

    internal static Task MarkAsync(ActorsTestHost host, string id, string tenant, ExecuteOptions? options = null)
        => As(tenant, () => host.Client.Entities.Get<Ticket>(id).ExecuteAsync(new Mark(tenant), options, Cancel));

    internal static Task OpenAsync(ActorsTestHost host, string id, string tenant)
        => As(tenant, () => host.Client.Entities.Get<Ticket>(id).ExecuteAsync(new Open(tenant), cancellationToken: Cancel));

    /// <summary>How often the handlers of a ticket have run for a tenant, apart from timers.</summary>
    internal static int RunsOf(string id, string tenant) => Runs.Count(run => run == (id, tenant));

    internal static async Task<IEnumerable<FeedEvent>> EventsAsync(ActorsTestHost host, string prefix, int count)
    {
        // The limit counts the events of all kinds, which other tests of a shared host have written.
        var all = new ReadFeed { After = "", Kind = Kind, Limit = 1000 };
        return await Eventually.ReadAsync(
            async () => (await host.Client.Events.ReadAsync(all, Cancel)).Events.Where(HasPrefix).ToList(), read => read.Count >= count);

        bool HasPrefix(FeedEvent one) => one.Key.StartsWith(prefix, StringComparison.Ordinal);
    }

    [Entity("tenant-ticket", Shared = true)]
    internal sealed class Ticket : Entity<TicketState>, IHandle<Open>, IHandle<Mark>, IHandle<Remind>
    {
        public HandlerResult Handle(Open command) => Update(State)
            .Emit(Run(command.Tenant))
            .Send<Ticket>($"{Id}-copy", new Mark(command.Tenant))
            .Schedule(command.Tenant, TimeSpan.Zero, new Remind(command.Tenant));

        public HandlerResult Handle(Mark command) => Update(State).Emit(Run(command.Tenant));

        public HandlerResult Handle(Remind command) => Update(State).Emit(new Marked(command.Tenant, TenantOf(ActorsContext.Current)));

        private Marked Run(string tenant)
        {
            Runs.Enqueue((Id, tenant));
            return new Marked(tenant, TenantOf(ActorsContext.Current));
        }
    }

    internal sealed record TicketState;

    /// <summary>Marks the ticket now and by a timer, and its copy by a send.</summary>
    internal sealed record Open(string Tenant) : ICommand<Ticket>;

    internal sealed record Mark(string Tenant) : ICommand<Ticket>;

    internal sealed record Remind(string Tenant) : ICommand<Ticket>;

    internal sealed record Marked(string Tenant, string SeenByHandler);
}
