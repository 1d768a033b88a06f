using Actors.Sagas;
using Actors.Sagas.Definitions;
using Actors.Schedules;
using Microsoft.Extensions.DependencyInjection;

namespace Orleans.Hosting;

/// <summary>Registers schedules. A silo validates them when it starts, and then creates or replaces them.</summary>
/// <remarks>
/// If two builds disagree about a schedule, the silo that started last wins. A paused schedule stays paused. A schedule whose registration
/// you remove no longer runs. It is kept, and reported until you delete it.
/// </remarks>
public static class ScheduleActorsBuilderExtensions
{
    /// <summary>
    /// Registers a saga class, and a schedule of the same name that starts it. The saga's input is an <see cref="Occurrence"/>.
    /// </summary>
    /// <param name="actors">The builder.</param>
    /// <param name="cron">The times; see <see cref="Schedule.Cron"/>.</param>
    /// <param name="timeZone">The IANA or Windows time zone of the times. Default: null, UTC.</param>
    /// <example>
    /// <code>
    /// builder.AddActorsServer(actors => actors.AddSchedule&lt;Report&gt;("0 2 * * *", "Europe/Berlin"));
    /// </code>
    /// </example>
    public static ActorsBuilder AddSchedule<TDefinition>(this ActorsBuilder actors, string cron, string? timeZone = null)
        where TDefinition : SagaDefinition<Occurrence>
        => AddWithSaga<TDefinition>(actors, cron, timeZone, dialect: null);

    /// <summary>Registers a saga class, and a schedule of the same name whose expression was written for another scheduler.</summary>
    /// <param name="actors">The builder.</param>
    /// <param name="cron">The times; see <see cref="Schedule.Cron"/>.</param>
    /// <param name="timeZone">The IANA or Windows time zone of the times; null for UTC.</param>
    /// <param name="dialect">The scheduler that the expression was written for.</param>
    /// <example>
    /// <code>
    /// builder.AddActorsServer(actors => actors.AddSchedule&lt;Report&gt;("0 30 19 ? * 2-6", "Europe/Berlin", CronDialect.Quartz));
    /// </code>
    /// </example>
    public static ActorsBuilder AddSchedule<TDefinition>(this ActorsBuilder actors, string cron, string? timeZone, CronDialect dialect)
        where TDefinition : SagaDefinition<Occurrence>
        => AddWithSaga<TDefinition>(actors, cron, timeZone, dialect);

    /// <summary>Registers a schedule.</summary>
    /// <param name="actors">The builder.</param>
    /// <param name="name">The schedule's name: 1 to 90 characters of a-z, 0-9 and '-', beginning with a letter.</param>
    /// <param name="schedule">What runs, and when.</param>
    /// <example>
    /// <code>
    /// var count = ScheduleTarget.Send("minutes", new Counter.Add(1));
    /// builder.AddActorsServer(actors => actors.AddSchedule("count", new Schedule(count) { Interval = TimeSpan.FromMinutes(1) }));
    /// </code>
    /// </example>
    public static ActorsBuilder AddSchedule(this ActorsBuilder actors, string name, Schedule schedule)
    {
        ArgumentNullException.ThrowIfNull(actors);
        ArgumentNullException.ThrowIfNull(name);
        ArgumentNullException.ThrowIfNull(schedule);
        actors.Services.AddSingleton(new DeclaredSchedule(name, schedule));
        return actors;
    }

    private static ActorsBuilder AddWithSaga<TDefinition>(ActorsBuilder actors, string cron, string? timeZone, CronDialect? dialect)
        where TDefinition : SagaDefinition<Occurrence>
    {
        ArgumentNullException.ThrowIfNull(actors);
        var target = ScheduleTarget.Start<TDefinition>();
        actors.Services.AddSingleton(new SagaDefinitionType(typeof(TDefinition)));
        return actors.AddSchedule(target.Saga!, new Schedule(target) { Cron = cron, TimeZone = timeZone, Dialect = dialect });
    }
}
