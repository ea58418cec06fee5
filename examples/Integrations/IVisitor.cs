namespace Integrations;

/// <summary>A visitor of the site.</summary>
internal interface IVisitor : IGrainWithStringKey
{
    /// <summary>Counts a visit, and returns its number.</summary>
    Task<int> VisitAsync();
}
