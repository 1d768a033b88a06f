namespace Actors.Entities;

/// <summary>One read of <see cref="EntityClient.ReadManyAsync"/>.</summary>
/// <param name="Type">The entity type, such as "stock".</param>
/// <param name="Id">The entity's id.</param>
/// <param name="Options">How current the result must be. Default: linearizable.</param>
public sealed record BatchRead(string Type, string Id, ReadOptions? Options = null)
{
    /// <summary>Creates the read of an entity whose class is available.</summary>
    /// <typeparam name="TEntity">The entity class, which has an <see cref="EntityAttribute"/>.</typeparam>
    /// <param name="id">The entity's id.</param>
    /// <param name="options">How current the result must be. Default: linearizable.</param>
    public static BatchRead For<TEntity>(string id, ReadOptions? options = null)
        where TEntity : class
        => new(EntityHandle<TEntity>.TypeName, id, options);
}
