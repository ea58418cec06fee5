namespace Coordination.Processes;

/// <summary>Where the product's program is: as built, or the one that COORDINATOR_EXECUTABLE names.</summary>
public static class CoordinatorExecutable
{
    /// <summary>Returns the path of the program.</summary>
    public static string Find() => BuiltProgram.FindNamed("COORDINATOR_EXECUTABLE") ?? FindOrdinary();

    /// <summary>Returns the path of the program as <c>dotnet build</c> makes it. Natively compiled ones have no silo.</summary>
    public static string FindOrdinary() => BuiltProgram.Find("Coordination.Server", "coordinator");
}
