using System.Data.Common;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Infrastructure;
using Microsoft.EntityFrameworkCore.Metadata;
using Microsoft.EntityFrameworkCore.Storage;

namespace Actors.EntityFrameworkCore;

/// <summary>Where the tables of a context are.</summary>
internal static class DatabaseAddress
{
    /// <summary>The keywords of connection strings that choose a server or a file, as the common providers spell them.</summary>
    private static readonly string[] ServerKeywords = ["Host", "Server", "Data Source", "DataSource", "Filename", "Port"];

    private static readonly string[] Keywords = [.. ServerKeywords, "Database", "DB", "Initial Catalog", "Search Path", "SearchPath"];

    private static readonly string[] LoginKeywords = ["Username", "User Name", "User ID", "UserId", "UID", "User", "Options"];

    /// <summary>The settings by which a server can choose the schema of a session.</summary>
    internal static string LoginOf(DbContext context) => Extract(context.Database.GetConnectionString(), LoginKeywords);

    /// <summary>The server and the database, without credentials.</summary>
    internal static string Of(DbContext context) => Extract(context.Database.GetConnectionString(), Keywords);

    /// <summary>All hosts that the connection could have chosen, so that it is the same for each.</summary>
    internal static string ServerOf(DbConnection connection) => Extract(connection.ConnectionString, ServerKeywords);

    /// <summary>The name of a table with its schema, quoted for SQL.</summary>
    internal static string TableOf(DbContext context, IEntityType type)
        => context.GetService<ISqlGenerationHelper>().DelimitIdentifier(type.GetTableName()!, type.GetSchema());

    /// <summary>The name of a property's column, quoted for SQL. The application's conventions can have changed it.</summary>
    internal static string ColumnOf(DbContext context, IEntityType type, string property)
        => context.GetService<ISqlGenerationHelper>().DelimitIdentifier(type.GetProperty(property).GetColumnName());

    private static string Extract(string? connectionString, string[] keywords)
    {
        var settings = new DbConnectionStringBuilder { ConnectionString = connectionString };
        return string.Join(' ', keywords.Where(settings.ContainsKey).Select(keyword => settings[keyword]));
    }
}
