using System.ComponentModel;
using System.Diagnostics.CodeAnalysis;

namespace Actors.EntityFrameworkCore;

/// <summary>A row of <c>actors_receipts</c>. Only <c>ExecuteOnceAsync</c> reads and writes it.</summary>
/// <remarks>The class is public and not sealed, so that compiled models and lazy-loading proxies accept it.</remarks>
[EditorBrowsable(EditorBrowsableState.Never)]
[SuppressMessage("Naming", "CA1710", Justification = "It is a property bag, so that loops over a model that skip those skip it too.")]
public class ActorsReceipt : Dictionary<string, object>;
