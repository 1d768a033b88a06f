namespace Actors.Sagas;

/// <summary>
/// If this service is registered, steps that declare no attempts give up after a few, as if they had declared those. The saga lab
/// needs that to reach the undo of a step that never replies. It is no option, because validating the options needs the definitions.
/// </summary>
internal sealed class ShortOutages;
